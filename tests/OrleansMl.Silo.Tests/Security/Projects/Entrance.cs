namespace OrleansMl.Silo.Tests.Security.Projects;

/// <summary>A route, gRPC method or grain method, with the access that <see cref="AccessTable"/> expects.</summary>
internal sealed record Entrance(
    string Name,
    string? Address,
    string? Body,
    IReadOnlyList<string> Roles,
    string Reach,
    bool NeedsAllModels
)
{
    public bool IsGrain => !Name.Contains(' ', StringComparison.Ordinal);

    /// <summary>Parses blocks that each have a heading and one entrance per line.</summary>
    public static IReadOnlyList<Entrance> ParseTable(string text) =>
        [
            .. text.Split("\n\n")
                .Select(block => block.Split('\n'))
                .SelectMany(lines => lines.Skip(1).Select(line => Parse(lines[0], line))),
        ];

    public static Entrance Parse(string heading, string line)
    {
        var rule = heading.Split(" | ");
        var body = line.Split(" <- ", 2);
        var address = body[0].Split(" => ", 2);
        return new(
            address[0],
            address.ElementAtOrDefault(1),
            body.ElementAtOrDefault(1),
            rule[0].Split(' '),
            rule[1],
            rule is [_, _, "all models"]
        );
    }

    /// <summary>Whether a role in project <c>a</c> may use this entrance on a resource.</summary>
    public bool Allows(string role, string resource) =>
        Roles.Contains(role)
        && Reach switch
        {
            "any" => true,
            "own" => resource is ProjectSilo.Own,
            "shared" => resource is ProjectSilo.Own or ProjectSilo.Shared,
            _ => false,
        };
}
