using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Reports;
using OrleansMl.Cli.Training;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;

namespace OrleansMl.Cli.Models;

internal static class ModelCommand
{
    /// <summary>Builds the noun. The verbs that send requests to a served model are passed in, because their code depends on this folder.</summary>
    public static Command Build(Command evaluate, Command feedback, Command explain) =>
        new Command("model", "Import, evaluate, promote, serve, monitor and export model versions.")
        {
            List(),
            Show(),
            ModelFileCommands.Import(),
            evaluate,
            ComparisonCommands.Compare(),
            ComparisonCommands.Promote(),
            ModelHistoryCommand.Build(),
            ReportCommand.Build(),
            QuantizeCommand.Build(),
            ModelAliasCommand.Build(),
            ModelReviewCommands.Review(),
            ModelReviewCommands.Propose(),
            ModelReviewCommands.Approve(),
            ModelReviewCommands.Decline(),
            TrafficCommand.Build(),
            ModelDevicesCommand.Build(),
            ServingCommand.Build(),
            RetrainCommand.Build(),
            BacktestCommand.Build(),
            WithdrawCommand.Build(),
            RepositoryCommands.Index(),
            RepositoryCommands.Load(),
            RepositoryCommands.Unload(),
            RepositoryCommands.Statistics(),
            ModelWatchCommands.Monitoring(),
            ModelWatchCommands.Alerts(),
            feedback,
            explain,
            ModelFileCommands.Export(),
            BundleCommands.Copy(),
            RemoveCommand.For(
                DeletionKinds.Model,
                "Move a model or one of its versions to the trash, with its training runs and reports.",
                "oml model delete churn@3 --dry-run"
            ),
        }.Examples(
            "oml model show fashion",
            "oml model promote fashion",
            "oml model export fashion@champion fashion.onnx"
        );

    private static Command List()
    {
        var command = new Command("list", "List models, or a model's versions, newest first.");
        var model = command.Argument<string?>(
            "MODEL",
            "List this model's versions. Default: list the models.",
            arity: ArgumentArity.ZeroOrOne
        );
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 100);
        command.Examples("oml model list", "oml model list fashion");
        return command.Runs(session =>
            session.Get(model) is { } name
                ? session.ListAsync(
                    session.Client.Models.VersionsAsync(
                        ModelReference.Parse(name).Name,
                        session.Get(limit),
                        session.Stopping
                    ),
                    ("version", v => $"{v.Id}"),
                    ("task", v => v.Task),
                    ("dataset", v => $"{v.Dataset}"),
                    ("run", v => v.Run?.Value ?? v.Source ?? ""),
                    ("split", v => v.Split ?? ""),
                    ("metrics", v => TextFormat.Metrics(v.Metrics, 3)),
                    ("created", v => TextFormat.Time(v.CreatedAt))
                )
                : session.ListAsync(
                    session.Client.Models.ListAsync(session.Get(limit), session.Stopping),
                    ("model", m => m.Name),
                    ("latest", m => m.LatestVersion > 0 ? $"{m.LatestVersion}" : "not served"),
                    ("aliases", m => Aliases(m.Aliases)),
                    ("updated", m => TextFormat.Time(m.UpdatedAt))
                )
        );
    }

    private static Command Show()
    {
        var command = new Command(
            "show",
            "Show a model's aliases and their history. For a single version, show its signature, lineage, scores and parameter groups."
        );
        var model = command.Argument<string>(
            "MODEL",
            "Pass a model name to show the model's versions and aliases, or name@reference to show one version."
        );
        command.Examples(
            "oml model show fashion",
            "oml model show fashion@champion",
            "oml model show fashion@3 --json"
        );
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            if (reference is null)
            {
                var snapshot = await session.Client.Models.GetAsync(name, session.Stopping);
                session.Result(snapshot, () => ModelText.Show(session, snapshot));
                if (session.Json)
                    return ExitCodes.Done;

                await ShowWarningsAsync(session, snapshot);
                PlacementText.Show(session, await PlacementText.ReadAsync(session, name));
                return ExitCodes.Done;
            }
            var version = await session.Client.Models.GetVersionAsync(
                name,
                reference,
                session.Stopping
            );
            await ShowVersionAsync(session, version);
            return ExitCodes.Done;
        });
    }

    private static async Task ShowVersionAsync(CliSession session, ModelVersionSnapshot version)
    {
        Trainability? trainability = null;
        try
        {
            trainability = await session.Client.Models.GetTrainabilityAsync(
                version.Id.Name,
                $"{version.Id.Version}",
                session.Stopping
            );
        }
        catch (OrleansMlException error)
        {
            // The version's record is useful without its file.
            session.Note($"Could not find out whether {version.Id} is trainable: {error.Message}");
        }

        var json = JsonSerializer.SerializeToNode(version, ResponseJson.Options)!;
        json["trainability"] = JsonSerializer.SerializeToNode(trainability, ResponseJson.Options);
        var placed = await PlacementText.ReadAsync(session, version.Id.Name, version.Id.Version);
        if (placed is [{ Engines: { } engines }])
            json["engines"] = JsonSerializer.SerializeToNode(engines, ResponseJson.Options);
        if (placed is [{ Placements: { } placements }])
            json["placements"] = JsonSerializer.SerializeToNode(placements, ResponseJson.Options);
        session.Result(json, () =>
        {
            ModelText.Show(session, version);
            if (trainability is not null)
                ModelText.Show(session, trainability);
            PlacementText.Show(session, placed);
        });
    }

    /// <summary>Prints the warnings of the version that serves and of the newest version.</summary>
    private static async Task ShowWarningsAsync(CliSession session, ModelSnapshot model)
    {
        var served = model.Aliases.GetValueOrDefault(
            PromotionPolicy.ChampionAlias,
            model.LatestVersion
        );
        foreach (
            var number in new[] { served, model.LatestVersion }.Distinct().Where(model.IsServable)
        )
        {
            var version = await session.Client.Models.GetVersionAsync(
                model.Name,
                $"{number}",
                session.Stopping
            );
            if (version.Warnings is not { Count: > 0 })
                continue;

            session.Line($"{version.Id} has warnings:");
            RunText.Warnings(session, version.Warnings);
        }
    }

    private static string Aliases(IReadOnlyDictionary<string, int> aliases) =>
        string.Join(
            ", ",
            aliases.OrderBy(a => a.Key, StringComparer.Ordinal).Select(a => $"{a.Key}={a.Value}")
        );
}
