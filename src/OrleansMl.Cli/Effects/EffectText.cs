using System.CommandLine;
using System.Net;
using OrleansMl.Client;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cli.Effects;

/// <summary>Prints how a change affects dependents.</summary>
internal static class EffectText
{
    public static Option<bool> AddDryRun(Command command, string detail = "") =>
        command.Option<bool>(
            "--dry-run",
            $"Change nothing, and show how the dependents would be affected. {detail}".TrimEnd()
        );

    /// <summary>Writes to standard error, so that scripts which read a command's output keep working.</summary>
    public static void Show(CliSession session, IReadOnlyList<ChangeEffect>? effects)
    {
        foreach (var effect in effects ?? [])
            session.Note(Describe(effect));
    }

    public static void ShowDryRun(CliSession session, ChangePreview preview) =>
        session.Result(preview, () =>
        {
            foreach (var line in preview.Notes.Concat(preview.Effects.Select(Describe)))
                session.Line(line);
            session.Line(
                $"dry run: nothing was changed{(preview.Effects.Count == 0 ? ", and no dependent would be affected" : "")}"
            );
        });

    /// <summary>Prints the effects of a version that a run or task has registered.</summary>
    public static async Task ShowAsync(CliSession session, ModelVersionId? registered)
    {
        if (registered is { Version: > 1 } version)
            await ShowAsync(
                session,
                session.Client.Models.GetEffectsAsync(
                    version.Name,
                    $"{version.Version}",
                    alias: null,
                    session.Stopping
                )
            );
    }

    /// <summary>Prints effects that only accompany a command's result, so that their absence does not fail it.</summary>
    public static async Task ShowAsync(CliSession session, Task<ChangePreview> preview)
    {
        try
        {
            Show(session, (await preview).Effects);
        }
        catch (OrleansMlException error)
        {
            session.Note($"note: The dependents were not checked: {error.Message}");
        }
    }

    /// <summary>Finds the dependents that a model's next version would affect.</summary>
    /// <param name="alias">The alias that the version's promotion rules would move, if any.</param>
    public static async Task<ChangePreview> PreviewNextAsync(
        CliSession session,
        string model,
        string? alias = null
    )
    {
        ModelSnapshot current;
        try
        {
            current = await session.Client.Models.GetAsync(model, session.Stopping);
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
        {
            return new() { Effects = [] };
        }
        return await session.Client.Models.GetEffectsAsync(
            model,
            $"{current.NextVersion()}",
            alias,
            session.Stopping
        );
    }

    private static string Describe(ChangeEffect effect) =>
        $"{(effect.Outcome == ChangeOutcomes.Follows ? "note" : "warning")}: {effect}";
}
