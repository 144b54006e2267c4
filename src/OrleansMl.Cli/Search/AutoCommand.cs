using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Effects;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

internal static class AutoCommand
{
    private const int MinSeconds = 5;
    private const int ManySeconds = 1_000_000;
    private const string MissingTarget = "Option '--target' is required for a table.";

    public static Command Build()
    {
        var command = new Command(
            "auto",
            "Find the best model for a table or a folder of photos, register it and serve it."
        ).Examples(
            "oml auto customers.csv --target churned --budget 5m",
            "oml auto sales.csv --target units --time day --except revenue",
            "oml auto sales.csv --target units --time day --series store --horizon 14",
            "oml auto receipts.csv --target units --time sold_at --step day --horizon 7",
            "oml auto stores.csv --target Oslo --target Rome --time year,month --horizon 6",
            "oml auto purchases.csv --target sku --user customer --time bought",
            "oml auto photos/",
            "oml auto churn --target churned --save churn.yaml"
        );
        var source = command.Argument<string>(
            "TABLE",
            "A file (CSV, Excel, Parquet or JSON), a folder or ZIP file with one subfolder of images per class, or the name of a dataset."
        );
        var targets = command.Option<string[]>(
            "--target COLUMN",
            "The column to predict. You can repeat this option. Required, except for an image dataset with the column 'label'."
        );
        var encoders = command.Option<string[]>(
            "--encoder MODEL",
            "A pretrained encoder for the image or free-text columns, or 'none'. Repeat this option to name one of each. Default: the most recently registered encoders."
        );
        var budget = command.Option("--budget TIME", "Total time budget.", otherwise: "5m");
        var name = command.Option<string?>(
            "--name NAME",
            "The dataset's name. Default: derived from the file name."
        );
        var model = command.Option<string?>(
            "--model NAME",
            "The model's name. Default: derived from the dataset and target names."
        );
        var metric = command.Option<string[]>(
            "--optimize METRIC",
            "The metric to optimize, such as roc_auc, pr_auc or mae. poisson_deviance and tweedie_deviance also select that loss. Default: log_loss, or rmse for regression."
        );
        var seed = command.Option(
            "--seed",
            "Random seed. The same seed produces the same search trials.",
            otherwise: 42L
        );
        var save = command.Option<string?>(
            "--save FILE",
            "Write the chosen configuration to a file."
        );
        var time = SplitOptions.AddTime(command);
        var knownAt = command.Option<string?>(
            "--known-at COLUMN",
            "The column with the time at which each label became known. It is no input."
        );
        var group = SplitOptions.AddGroup(command);
        var except = command.Option<string[]>(
            "--except COLUMN",
            "A column to exclude from the model's inputs. To give several values, repeat this option or separate them with commas."
        );
        var features = command.Option<string[]>(
            "--features VIEW",
            "Add the features of this feature view, using a point-in-time join. To give several values, repeat this option or separate them with commas."
        );
        var excluded = command.Option<string[]>(
            "--exclude-models FAMILY",
            "A model family to leave out of the search: trees, extra_trees, linear, kernel or network. To give several values, repeat this option or separate them with commas."
        );
        var sample = command.Option<int?>(
            "--sample-rows N",
            "Run the trials on a sample of at most this many rows. The final model is trained on all rows. Default: a sample only if the table is too large for the budget or a worker's memory."
        );
        var threshold = ThresholdOption.AddTo(command);
        var positive = command.Option<string?>(
            "--positive-class LABEL",
            "The positive class of a binary target. The decision threshold, precision, recall and pr_auc all refer to this class. Default: the class named 'true', 'yes' or '1'. If there is no such class, the rarer class is used."
        );
        Option[] searchOptions =
        [
            encoders,
            metric,
            group,
            except,
            features,
            excluded,
            sample,
            threshold,
            positive,
        ];
        var forecast = new AutoForecast(command, time, targets, searchOptions);
        var recommendation = new AutoRecommendation(
            command,
            targets,
            [forecast.HorizonOption, .. searchOptions]
        );
        var columns = ColumnKindsOption.AddTo(command);
        var table = TableFlags.AddToImport(command);
        command.Validates(result =>
        {
            if (result.GetValue(targets) is null or [] && IsTableFile(result.GetValue(source)!))
                result.AddError(MissingTarget);
        });
        return command.Runs(async session =>
        {
            var began = session.Environment.TimeProvider.GetTimestamp();
            var seconds = SecondsOf(session.Get(budget));
            var goal = ThresholdOption.Parse(session.Get(threshold));
            var import = new AutoImport(
                session,
                session.Get(name),
                forecast.Reshape(session, table(session)),
                session.Get(time),
                session.Get(group)
            )
            {
                ColumnKinds = ColumnKindsOption.Parse(session.Get(columns) ?? []),
                SplitsItself = forecast.IsRequested(session) || recommendation.IsRequested(session),
            };
            var predicted = session.Get(targets) ?? [];

            var dataset = await import.ResolveAsync(session.Get(source));
            if (predicted.Length == 0)
                predicted = [DefaultTarget(dataset)];
            if (forecast.Read(session, dataset, session.Get(time)) is { } template)
                return await new AutoTraining(
                    (template with { Model = session.Get(model), Seed = session.Get(seed) }).Write(
                        dataset.Id
                    ),
                    "a forecast, which compares a fixed set of methods",
                    name =>
                        $"Get forecasts for a file of future rows with: oml predict {name} --file rows.csv"
                ).RunAsync(session, session.Get(save));
            if (
                recommendation.Read(
                    session,
                    dataset,
                    predicted[0],
                    session.Get(time),
                    session.Get(model)
                ) is
                { } training
            )
                return await training.RunAsync(session, session.Get(save));

            var unused = ColumnsOf(session.Get(except) ?? [], dataset);
            var chosen = await new AutoEncoders(session).ChooseAsync(
                session.Get(encoders) ?? [],
                dataset,
                [.. predicted, .. unused, session.Get(group) ?? dataset.Splits.Group ?? ""],
                session.Get(model) ?? dataset.Id.Name
            );

            // Rounding up leaves time for this command to start and to print the result.
            var spent = session.Environment.TimeProvider.GetElapsedTime(began);
            var left = seconds - (long)Math.Ceiling(spent.TotalSeconds);
            var work = await session.Client.Work.SubmitAsync(
                "search",
                Write(
                    new()
                    {
                        ["dataset"] = $"{dataset.Id}",
                        ["targets"] = predicted,
                        ["encoders"] = chosen,
                        // Compared with a budget of days, the import's time does not matter.
                        ["budget"] =
                            left < ManySeconds
                                ? $"{Math.Max(MinSeconds, left)}s"
                                : session.Get(budget),
                        ["seed"] = session.Get(seed),
                        ["model"] = session.Get(model),
                        ["optimize"] = session.Get(metric),
                        ["threshold"] = goal,
                        ["positive_class"] = session.Get(positive),
                        ["time"] = session.Get(time),
                        ["outcomes"] = session.Get(knownAt) is { } known
                            ? new Dictionary<string, string> { ["known_at"] = known }
                            : null,
                        ["group"] = session.Get(group),
                        ["except"] = unused,
                        ["exclude_models"] = session.Get(excluded)?.SelectMany(SplitList).ToArray(),
                        ["sample_rows"] = session.Get(sample),
                        ["features"] = session.Get(features)?.SelectMany(SplitList).ToArray(),
                    }
                ),
                again: true,
                cancellationToken: session.Stopping
            );
            return await FollowAsync(session, work.Id, dataset, session.Get(save));
        });
    }

    private static async Task<int> FollowAsync(
        CliSession session,
        string search,
        DatasetManifest dataset,
        string? savePath
    )
    {
        var ended = await SearchFollower.FollowAsync(session, search);
        var state = Leaderboard.Of(ended)?.State;
        session.Result(ended, () => SearchText.Show(session, ended));
        if (ended.Phase is not WorkPhase.Succeeded || state?.Version is not { } version)
            return ExitCodes.Failed;
        await EffectText.ShowAsync(session, version);
        if (savePath is not null)
            await File.WriteAllTextAsync(savePath, state.Configuration, session.Stopping);
        if (!session.Json)
        {
            var model = await session.Client.Models.GetAsync(version.Name, session.Stopping);
            var served = model.Aliases.GetValueOrDefault(
                PromotionPolicy.ChampionAlias,
                version.Version
            );
            PrintResult(
                session,
                dataset,
                state,
                served == version.Version
                    ? $"{version} is being served"
                    : $"{version.Name}@{served} is still being served, not {version}",
                savePath
            );
        }
        return ExitCodes.Done;
    }

    private static bool IsTableFile(string source) =>
        File.Exists(source) && !source.EndsWith(".zip", StringComparison.OrdinalIgnoreCase);

    private static string DefaultTarget(DatasetManifest dataset) =>
        dataset.Schema.Any(column => column.Kind is ColumnKind.ImageFile)
        && dataset.Schema.Any(column => column.Name == "label")
            ? "label"
            : throw new InvalidInputException(MissingTarget);

    private static void PrintResult(
        CliSession session,
        DatasetManifest dataset,
        SearchState state,
        string serving,
        string? saved
    )
    {
        if (saved is null)
        {
            session.Line("");
            session.Line(
                "The model was trained with this configuration, which you can pass to oml train unchanged:"
            );
            foreach (var line in state.Configuration.TrimEnd().Split('\n'))
                session.Line($"  {line}");
        }
        else
        {
            session.Line(
                $"The configuration was saved to {saved}; you can pass it to oml train unchanged."
            );
        }
        var rows = dataset.Schema is [{ Kind: ColumnKind.ImageFile } images, _]
            ? $"--row {images.Name}=@photo.jpg"
            : "--file rows.csv";
        session.Line("");
        session.Line($"{serving}. Get predictions with: oml predict {state.Model} {rows}");
    }

    private static long SecondsOf(string budget) =>
        DurationText.SecondsOf(budget) is not { } seconds
            ? throw new InvalidInputException(
                $"--budget: expected a duration such as 90s, 15m or 12h, got '{budget}'."
            )
        : seconds >= MinSeconds ? seconds
        : throw new InvalidInputException(
            $"--budget: expected at least {MinSeconds} s, got '{budget}'."
        );

    /// <summary>Splits comma-separated lists, unless a column has that very name.</summary>
    public static string[] ColumnsOf(string[] values, DatasetManifest dataset) =>
        [
            .. values.SelectMany(value =>
                dataset.Schema.Any(column => column.Name == value) ? [value] : SplitList(value)
            ),
        ];

    private static string[] SplitList(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Writes the search document as JSON, without the options that were not given.</summary>
    private static string Write(Dictionary<string, object?> keys) =>
        JsonSerializer.Serialize(
            keys.Where(key => key.Value is not (null or string[] { Length: 0 })).ToDictionary()
        );
}
