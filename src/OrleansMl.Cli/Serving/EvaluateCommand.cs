using System.CommandLine;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Models;
using OrleansMl.Client;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cli.Serving;

/// <summary><c>oml evaluate</c>: scores a served model through the same requests that applications make.</summary>
internal static class EvaluateCommand
{
    public static Command Build()
    {
        var command = new Command(
            "evaluate",
            "Evaluate a served model over HTTP. The results are compared with a baseline and with the metrics reported by training."
        );
        var model = command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. A name alone selects the champion, or the newest version if there is no champion."
        );
        var file = command.Argument<string?>(
            "FILE",
            "A table of labelled rows in any importable format: CSV, Excel, Parquet, …",
            arity: ArgumentArity.ZeroOrOne
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "Rows of a dataset on the cluster: name or name@version."
        );
        var split = command.Option(
            "--split",
            "The split to evaluate. Results are compared with the accuracy that training reported for this split.",
            otherwise: "test"
        );
        split.AcceptOnlyFromAmong("train", "validation", "test");
        var target = command.Option<string?>(
            "--target COLUMN",
            "The column with the true values, or the name of the output to score. Default: the model's first output."
        );
        var images = command.Option<string?>(
            "--images IDX",
            "An IDX file of images, optionally gzipped; use with --labels."
        );
        var labels = command.Option<string?>(
            "--labels IDX",
            "An IDX file of the labels for --images."
        );
        var classes = command.Option<string?>(
            "--class-names A,B,…",
            "With --labels: names of the classes 0, 1, …, if the model predicts names."
        );
        var batch = command.Option(
            "--batch-size",
            "With --images: examples per request, 1 to 1000.",
            otherwise: 100
        );
        batch.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 1000)
                result.AddError("--batch-size must be between 1 and 1000.");
        });
        var check = command.Option<bool>(
            "--check",
            "Exit 1 unless the scores match those reported by training; the accuracy must match exactly."
        );
        var minimum = command.Option<double?>("--min-accuracy 0…1", "Exit 1 below this accuracy.");
        var table = TableFlags.AddTo(command);
        command.Examples(
            "oml evaluate churn --dataset churn --split test",
            "oml evaluate churn customers.csv",
            "oml evaluate fashion --images t10k-images-idx3-ubyte.gz --labels t10k-labels-idx1-ubyte.gz --check"
        );
        command.Validators.Add(result =>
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
            var served = ModelReference.Parse(session.Get(model));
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
            var report = await EvaluationReport.MakeAsync(
                session,
                version,
                source,
                session.Get(target),
                session.Get(split)
            );
            report.Show(session);
            return report.Judge(session, session.Get(check), session.Get(minimum));
        });
    }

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
