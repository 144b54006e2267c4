using OrleansMl.Cli.Code;
using OrleansMl.Client;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Flows;

/// <summary>Saves and runs a flow on a newly started silo.</summary>
internal static class FlowStart
{
    private const int MaxName = 40;

    /// <returns>0 when its first run succeeded.</returns>
    public static async Task<int> RunAsync(CliSession session, Uri url, string file)
    {
        var options = session.ClientOptions();
        options.Endpoints = [url];
        using var client = new OrleansMlClient(options);
        var name = Path.GetFileNameWithoutExtension(file).ToLowerInvariant();
        if (!ResourceName.IsValid(name) || name.Length > MaxName)
            throw new InvalidInputException(
                $"--flow: '{name}' is not a valid flow name. The flow's name comes from the file name. Rename the file, using at most {MaxName} lower-case letters, digits, '.', '_' and '-'."
            );
        var flow = await client.Flows.SetAsync(
            name,
            await CodePinning.ReadAsync(session, client, file),
            cancellationToken: session.Stopping
        );
        if (!session.Json)
            FlowText.Next(session, flow);
        var firing = await client.Flows.RunAsync(name, cancellationToken: session.Stopping);
        return await FlowFollower.FollowAsync(session, client, name, firing);
    }
}
