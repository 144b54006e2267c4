using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Datasets;

/// <summary><c>oml dataset export</c>.</summary>
internal static class DatasetExportCommand
{
    public static Command Build()
    {
        var command = new Command(
            "export",
            "Write a dataset version, or one of its splits, to a Parquet or CSV file."
        ).Examples(
            "oml dataset export churn churn.parquet",
            "oml dataset export churn@2 holdout.csv --split test"
        );
        var dataset = DatasetCommand.Dataset(command);
        var file = command.Argument<string>(
            "FILE",
            "The file to write. The file is created or replaced only after the export is complete."
        );
        var format = command.Option<string?>(
            "--format",
            "File format. Default: inferred from the file extension."
        );
        format.AcceptOnlyFromAmong("parquet", "csv");
        var split = command.Option<string?>(
            "--split SPLIT",
            "The split to export: train, validation or test. Default: all rows."
        );
        var splitColumn = command.Option<string?>(
            "--split-column NAME",
            "Write each row's split to an extra column with this name."
        );

        return command.Runs(async session =>
        {
            var reference = DatasetReference.Parse(session.Get(dataset));
            var path = session.Get(file);
            var options = new DatasetExportOptions
            {
                Format = FormatOf(session.Get(format), path),
                Split = session.Get(split),
                SplitColumn = session.Get(splitColumn),
            };
            OutputFile.RequireFolder(path);

            var datasets = session.Client.Datasets;
            var manifest = await datasets.GetVersionAsync(
                reference.Name,
                reference.Version,
                session.Stopping
            );
            var bytes = await datasets.ExportAsync(
                reference.Name,
                manifest.Id.Version,
                path,
                options,
                session.Stopping
            );

            var rows = CountRows(manifest, options.Split);
            session.Result(
                new
                {
                    dataset = manifest.Id,
                    file = path,
                    rows,
                    bytes,
                },
                $"{path}: {Plurals.Count(rows, "row")} of {manifest.Id}, {ByteSize.Format(bytes)}"
            );
        });
    }

    private static DatasetExportFormat FormatOf(string? format, string path) =>
        (format ?? Path.GetExtension(path).TrimStart('.').ToLowerInvariant()) switch
        {
            "parquet" or "pq" => DatasetExportFormat.Parquet,
            "csv" => DatasetExportFormat.Csv,
            _ => throw new InvalidInputException(
                $"FILE: expected a name that ends in .parquet or .csv, got '{path}'. Rename the file, or specify --format."
            ),
        };

    private static long CountRows(DatasetManifest manifest, string? split) =>
        Core.Datasets.DatasetSplits.TryParse(split, out var number)
            ? manifest
                .Statistics.Single(known =>
                    known.Split == Core.Datasets.DatasetSplits.Names[number]
                )
                .Rows
            : manifest.Rows;
}
