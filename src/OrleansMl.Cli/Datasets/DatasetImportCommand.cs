using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Datasets;

internal static class DatasetImportCommand
{
    public static Command Build(bool append)
    {
        var command = append
            ? new Command(
                "append",
                "Append rows to the latest version, creating the next version."
            ).Examples("oml dataset append churn march.csv")
            : new Command("import", "Import files or a query as a new version.").Examples(
                "oml dataset import fashion /usr/share/datasets/fashion-mnist/*.gz",
                "oml dataset import churn customers.csv --column zip=text --stratify churned",
                "oml dataset import flowers flower_photos",
                "oml dataset import orders --connection warehouse --query \"SELECT * FROM orders\"",
                "oml dataset import sales sales.csv --time day",
                "oml dataset import tanks tanks.csv --decimal-mark , --date-order dmy",
                "oml dataset import iris iris.parquet --test 0.2 --validation 0 --seed 7"
            );
        var name = command.Argument<string>(
            "NAME",
            append ? "The dataset." : "The name of a new or existing dataset."
        );
        var files = command.Argument<string[]>(
            "FILES",
            "The files, all in the same format: CSV, Excel (.xlsx), JSON, CoNLL, SVMlight, Parquet or IDX (optionally gzipped). IDX files named train-… form the train split, and those named t10k-… form the test split. A folder can hold a Delta Lake table, or files in Hive-style partitions. For images, pass a folder or ZIP file with one subfolder per class, alone or together with a table of image paths.",
            ArgumentArity.ZeroOrMore
        );
        var source = new SourceFlags(command, hasCursor: !append);
        var options = AddOptions(command, hasSplits: !append);
        var reuse = append
            ? null
            : command.Option<bool>(
                "--reuse",
                "If the same files were imported before, reuse the result of that import instead of reading the files again."
            );
        var dryRun = EffectText.AddDryRun(command);
        command.Validates(result =>
        {
            var hasFiles = result.GetResult(files)?.Tokens.Count > 0;
            if (hasFiles == result.GetResult(source.Connection) is { Implicit: false })
                result.AddError(
                    $"Expected FILES or --connection, got {(hasFiles ? "both" : "neither")}."
                );
            else if (!hasFiles && result.GetValue(dryRun))
                result.AddError("--dry-run requires FILES.");
        });

        return command.Runs(async session =>
            await RunAsync(
                session,
                session.Get(name),
                session.Get(files),
                await source.ReadAsync(session),
                options(session) with
                {
                    Append = append,
                    Reuse = reuse is not null && session.Get(reuse),
                },
                session.Get(dryRun)
            )
        );
    }

    /// <summary>Adds the options that imports and syncs share, and returns the function that reads them.</summary>
    public static Func<CliSession, DatasetImportOptions> AddOptions(Command command, bool hasSplits)
    {
        var format = command.Option<string?>(
            "--format",
            "File format. Default: detected from the file names and first bytes."
        );
        format.AcceptOnlyFromAmong("idx", "csv", "xlsx", "json", "parquet", "exported-csv");
        var columns = ColumnKindsOption.AddTo(command);
        var table = TableFlags.AddToImport(command);
        var personalData = PersonalDataFlags.AddTo(command);
        var classes = command.Option<string?>(
            "--class-names A,B,…",
            "Comma-separated names for the IDX labels or the numbered ner_tags 0, 1, …"
        );
        var skip = command.Option<bool>(
            "--skip-bad-images",
            "Skip unreadable or missing image files with a warning instead of failing."
        );
        var splits = hasSplits ? SplitOptions.AddTo(command) : null;
        var id = command.Option<string?>(
            "--command-id ID",
            "Idempotency key. If you repeat the command with the same ID, the original response is returned. Default: a new ID."
        );
        return session =>
            personalData(
                session,
                new DatasetImportOptions
                {
                    Format = session.Get(format),
                    ColumnKinds = ColumnKindsOption.Parse(session.Get(columns) ?? []),
                    Table = table(session),
                    ClassNames = session.Get(classes)?.Split(',', StringSplitOptions.TrimEntries),
                    Splits = splits?.Invoke(session),
                    SkipBadImages = session.Get(skip),
                    CommandId = session.Get(id),
                }
            );
    }

    private static async Task<int> RunAsync(
        CliSession session,
        string name,
        IReadOnlyList<string> files,
        DatasetSource? source,
        DatasetImportOptions options,
        bool isDryRun
    )
    {
        if (!ResourceName.IsValid(name))
            throw new InvalidInputException(
                $"'{name}' is not a dataset name: expected lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );
        if (isDryRun)
        {
            var check = session.Client.Datasets.CheckImportAsync(
                name,
                files,
                options,
                session.Stopping
            );
            EffectText.ShowDryRun(session, await session.SpinAsync("reading the files", check));
            return ExitCodes.Done;
        }
        var manifest = source is not null
            ? await ImportDisplay.CountRowsAsync(session, progress =>
                session.Client.Datasets.ImportSourceAsync(
                    name,
                    source,
                    options,
                    progress,
                    session.Stopping
                )
            )
            : await ImportDisplay.RunAsync(session, progress =>
                session.Client.Datasets.ImportAsync(
                    name,
                    files,
                    options,
                    progress,
                    session.Stopping
                )
            );
        session.Result(manifest, () =>
        {
            session.Line(
                manifest.Policy is not null
                    ? $"{manifest.Id}: private, {Plurals.Count(manifest.Schema.Count, "column")}"
                    : $"{manifest.Id}: {Plurals.Count(manifest.Rows, "row")} ({string.Join(", ", manifest.Statistics.Select(s => $"{s.Split} {TextFormat.Count(s.Rows)}"))}), {Plurals.Count(manifest.Schema.Count, "column")}, {ByteSize.Format(manifest.Bytes)}"
            );
            foreach (var decision in manifest.Reading)
                session.Line(decision);
        });
        EffectText.Show(session, manifest.Effects);
        return ReportBlocked(session, manifest);
    }

    /// <summary>Returns the exit code for a new version.</summary>
    public static int ReportBlocked(CliSession session, DatasetManifest manifest)
    {
        if (!manifest.Anomalies.Any(anomaly => anomaly.Blocks))
            return ExitCodes.Done;
        session.Note(
            $"{manifest.Id} is blocked: it is stored, but its rows are not used. If the rows are correct, run: oml dataset unblock {manifest.Id} --reason WHY"
        );
        return ExitCodes.Failed;
    }
}
