using System.CommandLine;
using System.Net;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Models;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Cli.Serving;

/// <summary><c>oml model evaluate</c>: scores a served model through the same requests that applications make.</summary>
internal static class EvaluateCommand
{
    public static Command Build()
    {
        var command = new Command(
            "evaluate",
            "Evaluate a served model over HTTP, and compare its metrics with a baseline and with those from training."
        );
        var model = command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. If you give only a name, the champion version is used. If there is no champion, the newest version is used."
        );
        var file = command.Argument<string?>(
            "FILE",
            "A table of labeled rows in any importable format (CSV, Excel, Parquet, …), or a folder of images with one subfolder per class.",
            arity: ArgumentArity.ZeroOrOne
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "Evaluate on this dataset from the cluster, given as name or name@version."
        );
        var split = command.Option(
            "--split",
            "The split to evaluate. The measured accuracy is compared with the accuracy that training reported for this split.",
            otherwise: "test"
        );
        split.AcceptOnlyFromAmong("train", "validation", "test");
        var target = command.Option<string?>(
            "--target COLUMN",
            "The target to evaluate. Give the name of a ground-truth column or of a model output. Default: the model's first output."
        );
        var images = command.Option<string?>(
            "--images IDX",
            "An IDX file of images, optionally gzipped; use with --labels. Monitoring counts these images as live traffic."
        );
        var labels = command.Option<string?>(
            "--labels IDX",
            "An IDX file of the labels for --images."
        );
        var classes = command.Option<string?>(
            "--class-names A,B,…",
            "The class names for the labels 0, 1, … in the --labels file. Use this option if the model predicts class names rather than class numbers."
        );
        var batch = command.Option(
            "--batch-size",
            "Number of images per request when you use --images, 1 to 1000.",
            otherwise: 100
        );
        batch.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 1000)
                result.AddError("--batch-size must be between 1 and 1000.");
        });
        var check = command.Option<bool>(
            "--check",
            "Exit with code 1 if the scores differ from those reported by training. Accuracy must match exactly; other metrics have a small tolerance."
        );
        var minimum = command.Option<double?>(
            "--min-accuracy 0…1",
            "Exit with code 1 if the accuracy is below this value."
        );
        var table = TableFlags.AddTo(command);
        command.Examples(
            "oml model evaluate churn --dataset churn --split test",
            "oml model evaluate churn customers.csv",
            "oml model evaluate fashion --images t10k-images-idx3-ubyte.gz --labels t10k-labels-idx1-ubyte.gz --check"
        );
        command.Validates(result =>
        {
            var sources = new[]
            {
                result.GetValue(file) is not null,
                result.GetValue(dataset) is not null,
                result.GetValue(images) is not null && result.GetValue(labels) is not null,
            };
            if (sources.Count(given => given) != 1)
                result.AddError(
                    "specify exactly one of FILE, --dataset, or --images with --labels."
                );
        });
        return command.Runs(async session =>
        {
            var served = await ModelReference.ParseAsync(session, session.Get(model));
            var size = session.Get(batch);
            IEvaluationSource source =
                session.Get(file) is { } path
                    ? TableExamples.OfFile(path, table(session), session.Get(target))
                : session.Get(dataset) is { } rows
                    ? TableExamples.OfDataset(
                        DatasetReference.Parse(rows),
                        session.Get(split),
                        session.Get(target)
                    )
                : await IdxExamples.ReadAsync(
                    session.Get(images)!,
                    session.Get(labels)!,
                    session.Get(classes)?.Split(',', StringSplitOptions.TrimEntries),
                    size,
                    session.Stopping
                );
            var version = await ResolveAsync(session.Client, served, session.Stopping);
            var hasLearnedRows = HasLearned(version, session.Get(dataset), session.Get(split));
            if (
                IsScoredInCluster(version, session.Get(target), session.Get(images))
                || (
                    hasLearnedRows
                    && session.Get(split) == "test"
                    && session.Get(target) is null
                    && HasOneTarget(version)
                )
            )
            {
                var evaluation = new TaskEvaluation(session, version);
                try
                {
                    var reported = session.Get(dataset) is { } named
                        ? await evaluation.RunAsync(named, session.Get(split), session.Get(split))
                        : await evaluation.RunAsync(
                            await evaluation.ImportAsync(session.Get(file)!, table(session)),
                            "all",
                            session.Get(split)
                        );
                    return reported.CheckRequirements(
                        session,
                        session.Get(check),
                        session.Get(minimum)
                    );
                }
                catch (OrleansMlException error)
                    when (error.Status is HttpStatusCode.Forbidden
                        && (hasLearnedRows || PredictsNumbers(version))
                    )
                {
                    if (TaskRegistry.Of(version.Signature).IsNamed)
                        session.Note(
                            $"note: the predictions are scored as plain numbers, because this key cannot compute the task's own metrics: {error.Message}"
                        );
                }
            }

            if (hasLearnedRows)
                session.Note(
                    $"warning: {version.Id} has learned rows of this split, so these scores are too optimistic. For its scores on unseen rows, run: oml model compare {version.Id}"
                );

            var report = await EvaluationReport.CreateAsync(
                session,
                version,
                source,
                session.Get(target),
                session.Get(split)
            );
            report.Show(session);
            return report.Reported.CheckRequirements(
                session,
                session.Get(check),
                session.Get(minimum)
            );
        });
    }

    /// <summary>Returns whether the version's named task scores it. Another target column is scored as a plain class or number.</summary>
    private static bool IsScoredInCluster(
        ModelVersionSnapshot version,
        string? target,
        string? images
    )
    {
        var task = TaskRegistry.Of(version.Signature);
        var output = version.Signature.Outputs.ElementAtOrDefault(0);
        if (images is null && (target is null || target == (output?.Column ?? output?.Name)))
            return task.IsNamed;
        if (task.IsNamed && !PredictsNumbers(version))
            throw new InvalidInputException(
                $"{version.Id} has the task {task.Key}, which is scored on the target column of its training or import. Remove --target and --images."
            );
        return false;
    }

    /// <summary>Returns whether the version was refitted on held-out rows of a dataset. Only the cluster can leave those out.</summary>
    private static bool HasLearned(ModelVersionSnapshot version, string? dataset, string split) =>
        dataset is not null
        && split != "train"
        && TrainedRows.IncludeTestRows(version.Lineage.Seen)
        && DatasetReference.Parse(dataset).Name is var name
        && (name == version.Lineage.Seen!.Dataset.Name || name == version.Lineage.Dataset?.Name);

    private static bool HasOneTarget(ModelVersionSnapshot version) =>
        version.Evaluations.All(evaluation => evaluation.Outputs.Count <= 1);

    private static bool PredictsNumbers(ModelVersionSnapshot version) =>
        version.Signature is { Objective: null, Outputs: [{ Datatype: not "BYTES" }, ..] };

    private static async Task<ModelVersionSnapshot> ResolveAsync(
        OrleansMlClient client,
        ModelReference model,
        CancellationToken cancellationToken
    )
    {
        var reference = model.Reference;
        if (reference is null)
        {
            var snapshot = await client.Models.GetAsync(model.Name, cancellationToken);
            reference = snapshot.Aliases.TryGetValue("champion", out var champion)
                ? $"{champion}"
                : $"{snapshot.LatestVersion}";
        }
        return await client.Models.GetVersionAsync(model.Name, reference, cancellationToken);
    }
}
