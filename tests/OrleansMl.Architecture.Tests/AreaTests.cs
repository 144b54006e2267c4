namespace OrleansMl.Architecture.Tests;

/// <summary>A project's areas are its top-level folders. Their dependencies must be acyclic, so that each can be read and moved independently. A module is one area.</summary>
public sealed class AreaTests
{
    public static TheoryData<string> Projects =>
        [.. House.Allowed.Keys.Except(Released).Except(House.Modules)];

    // Their namespaces are public API.
    private static readonly string[] Released = ["OrleansMl.Contracts", "OrleansMl.Client"];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Areas_have_no_dependency_cycle(string project)
    {
        var circles = Circles(House.Load(project), House.NamespaceOf(project)).ToList();
        Assert.True(circles.Count == 0, string.Join("\n", circles));
    }

    [Fact]
    public void The_cycle_check_detects_a_planted_cycle() =>
        Assert.Equal(
            ["One knows Two: First names Second", "Two knows One: Second names First"],
            Circles(typeof(AreaTests).Assembly, "OrleansMl.Architecture.Tests.Planted")
        );

    /// <summary>Finds the dependencies between areas that are part of a cycle.</summary>
    private static IEnumerable<string> Circles(System.Reflection.Assembly assembly, string root)
    {
        var steps = TypeDependencies
            .Of(assembly.Location)
            .Select(dependency =>
                (
                    From: AreaOf(dependency.From.Namespace, root),
                    To: AreaOf(dependency.To.Namespace, root),
                    What: $"{dependency.From.Name} names {dependency.To.Name}"
                )
            )
            .Where(step => step.From is not null && step.To is not null && step.From != step.To)
            .ToLookup(step => step.From!);
        return steps
            .SelectMany(from => from.GroupBy(step => step.To!))
            .Where(way => Reaches(way.Key, way.First().From!))
            .Select(way => $"{way.First().From} knows {way.Key}: {way.Min(step => step.What)}")
            .Order(StringComparer.Ordinal);

        bool Reaches(string from, string to)
        {
            var seen = new HashSet<string>();
            var open = new Stack<string>([from]);
            while (open.TryPop(out var area))
            {
                if (area == to)
                    return true;
                if (seen.Add(area))
                    foreach (var step in steps[area])
                        open.Push(step.To!);
            }
            return false;
        }
    }

    /// <summary>The part of a type's namespace below the project's; null for types of the project's own folder and of others.</summary>
    private static string? AreaOf(string space, string root) =>
        space.StartsWith(root + ".", StringComparison.Ordinal)
            ? space[(root.Length + 1)..].Split('.')[0]
            : null;
}
