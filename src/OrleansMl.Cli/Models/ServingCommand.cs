using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cli.Models;

internal static class ServingCommand
{
    public static Command Build()
    {
        var command = new Command(
            "serving",
            "Show or replace a model's serving policy: batching, traffic, monitoring."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var file = command.Argument<string?>(
            "FILE",
            "Replace the whole policy with this JSON file. Use '-' to read standard input. Default: show the policy.",
            arity: ArgumentArity.ZeroOrOne
        );
        var expected = command.Option<long?>(
            "--expected REVISION",
            "Replace the policy only if the stored policy is still at this revision; otherwise exit with code 4."
        );
        var force = command.Option<bool>(
            "--force",
            "Replace the policy even if a serving silo can't load one of the policy's model versions."
        );
        var merge = command.Option<bool>(
            "--merge",
            "Replace only the sections that the file has, and keep the others, such as a running canary. A section that is null is removed."
        );
        command.Examples(
            "oml model serving fashion > policy.json",
            "oml model serving fashion policy.json --expected 3",
            "oml model serving fashion watch.json --merge"
        );
        return command.Runs(async session =>
        {
            var name = session.Get(model);
            if (session.Get(file) is not { } path)
            {
                var shown = await session.Client.Models.GetServingAsync(name, session.Stopping);
                // The output is a policy file that can be edited and resubmitted.
                session.Result(shown, JsonSerializer.Serialize(shown.Policy, ResponseJson.Options));
                return ExitCodes.Done;
            }

            var current = session.Get(merge)
                ? await session.Client.Models.GetServingAsync(name, session.Stopping)
                : null;
            var (policy, sections) = await PolicyFile.ReadAsync(session, path, current?.Policy);

            // Whoever names the revision has seen what the file replaces.
            if (current is null && session.Get(expected) is null)
                RequireSections(await FindPolicyAsync(session, name), sections, path);
            var set = await session.Client.Models.SetServingAsync(
                name,
                policy,
                session.Get(expected) ?? current?.Revision,
                session.Get(force),
                session.Stopping
            );
            session.Result(set, $"{name}: revision {set.Revision}");
            foreach (var warning in set.Warnings ?? [])
                session.Note($"warning: {warning}");
            return ExitCodes.Done;
        });
    }

    /// <summary>Reads a model's policy. Returns null on failure, which the command's own request then reports.</summary>
    public static async Task<ServingPolicy?> FindPolicyAsync(CliSession session, string model)
    {
        try
        {
            return (await session.Client.Models.GetServingAsync(model, session.Stopping)).Policy;
        }
        catch (OrleansMlException)
        {
            return null;
        }
    }

    private static void RequireSections(
        ServingPolicy? stored,
        IEnumerable<string> sections,
        string path
    )
    {
        if (
            LiveSections(stored).Except(sections, StringComparer.OrdinalIgnoreCase).ToList()
            is [var first, ..] omitted
        )
            throw new InvalidInputException(
                $"'{path}' replaces the whole serving policy, but omits what is in use: {string.Join(", ", omitted)}. Add --merge to keep that, or turn it off in the file, as in \"{first}\": null."
            );
    }

    /// <summary>Names the sections whose removal ends an experiment, monitoring or the use of a GPU, or lists withdrawn items again.</summary>
    private static IEnumerable<string> LiveSections(ServingPolicy? policy)
    {
        if (
            policy?.Traffic
            is { Split.Count: > 0 }
                or { Canary: not null }
                or { Bandit: not null }
                or { Shadow: not null }
        )
            yield return "traffic";
        if (policy?.Watch is not null)
            yield return "watch";
        if (policy?.Device is not null)
            yield return "device";
        if (policy?.Withdrawn is [_, ..])
            yield return "withdrawn";
    }
}
