using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Parsing;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Datasets.Inbox;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Flows;

/// <summary>Imports the files of a folder that the dataset does not have yet, and the new rows of files that grew.</summary>
internal sealed class ImportStep(
    IGrainFactory grains,
    IArtifactStore store,
    Derivations derivations,
    DatasetRevisions revisions,
    IProjects projects,
    IOptions<GatewayOptions> options,
    TimeProvider time
) : DocumentStep<ImportStepDocument>
{
    private const int MaxNotes = 10;

    private readonly NewFiles _new = new(derivations, store, time);

    public override string Name => "import";

    public override StepData Data => StepData.Fetched;

    public override IReadOnlyList<string> ResultFields => ["dataset", "rows", "files"];

    protected override void Check(ImportStepDocument document)
    {
        if (document.Encoding is { } encoding)
            StrictText.Find(encoding);
    }

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        ImportStepDocument document,
        CancellationToken stop
    )
    {
        var work = grains.GetGrain<IWorkGrain>(call.Id);
        List<string> notes = [];
        // Resume an import that an earlier attempt started, regardless of the folder's current content.
        var spec = (await GrainRetry.CallAsync(() => work.GetAsync(stop), time, stop))?.Spec
            ?? await PrepareAsync(document, call.By, notes, stop);
        var dataset = grains.GetGrain<IDatasetGrain>(document.Dataset);
        if (spec is null)
        {
            var there = await GrainRetry.CallAsync(
                () => dataset.GetVersionAsync(null, stop),
                time,
                stop
            )
                ?? throw new InvalidInputException(
                    $"dataset '{document.Dataset}' has no version yet, and no files were found to import. The step looked for: {string.Join(", ", document.Files)}"
                );
            return new StepResult(Result(there, files: 0), IsCached: true)
            {
                Note = string.Join("; ", notes.Prepend("no new files")),
            };
        }
        var done = await AwaitedWork.DoAsync(work, spec, time, stop);
        if (done.Phase is not WorkPhase.Succeeded)
            throw new InvalidInputException(done.Error ?? "the import was cancelled");
        var made = JsonSerializer.Deserialize<ImportedDataset>(
            done.Result!,
            ContractsJson.Options
        )!;
        var manifest = (
            await GrainRetry.CallAsync(
                () => dataset.GetVersionAsync(made.Dataset.Version, stop),
                time,
                stop
            )
        )!;
        var blocking = manifest.Anomalies.Where(anomaly => anomaly.Blocks).ToList();
        return new StepResult(
            Result(manifest, spec.Inputs.Count),
            $"work/{done.Id}",
            Refusal: blocking.Count == 0
                ? null
                : string.Join("; ", blocking.Take(5).Select(anomaly => anomaly.Text))
        )
        {
            Note = DescribeFiles(spec).Concat(notes).Take(MaxNotes).ToList() is [_, ..] all
                ? string.Join("; ", all)
                : null,
        };
    }

    public override Task CancelAsync(string id) =>
        AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(id), time);

    /// <summary>Stores the new files and returns the import spec; null if there are none.</summary>
    private async Task<WorkSpec?> PrepareAsync(
        ImportStepDocument document,
        string by,
        List<string> notes,
        CancellationToken stop
    )
    {
        var dataset = await GrainRetry.CallAsync(
            () => grains.GetGrain<IDatasetGrain>(document.Dataset).GetAsync(stop),
            time,
            stop
        );
        if (dataset?.Privacy is { IsPrivate: true })
            throw new InvalidInputException(
                $"dataset '{document.Dataset}' is private, so a flow cannot import files into it. Append the files manually with 'oml dataset append'."
            );

        var paths = document.Files.SelectMany(pattern =>
            ImportRoots.List(pattern, options.Value, projects, document.Dataset)
        );
        var (found, skipped) = await _new.FindAsync(paths, dataset, document.Append, stop);
        notes.AddRange(skipped);
        if (found.Count == 0)
            return null;

        if (
            found.Exists(file =>
                LakePaths.KeepPartitionFolders(file.Path).Contains('/', StringComparison.Ordinal)
            )
        )
            notes.Add("the names of partition folders were not read as columns; a sync reads them");

        var appends = document.Append && dataset?.Latest is not null;
        List<ImportFile> files = [];
        foreach (var file in found)
        {
            await using var content = new FilePrefix(file.Path, file.Bytes);
            var stored = await store.PutAsync(content, stop);
            files.Add(
                new ImportFile(file.Name, stored.Id, null)
                {
                    FirstLine = file.FirstLine,
                    IsRewritten = file.IsRewritten,
                }
            );
            if (file.Truncated is not var (version, name))
                continue;

            appends &= await revisions.RemoveRowAsync(
                document.Dataset,
                version,
                name,
                file.FirstLine,
                stop
            );
            notes.Add(
                $"line {file.FirstLine} of {file.Name} was incomplete at its last import, so its row was replaced"
            );
        }

        return new WorkSpec
        {
            Kind = ImportWork.Kind,
            Document = JsonSerializer.Serialize(
                new ImportSpec
                {
                    Dataset = document.Dataset,
                    Files = files,
                    DatasetEncoding = document.Encoding ?? dataset?.Latest?.Form?.Encoding,
                    Options = new DatasetImportOptions
                    {
                        Append = appends,
                        ColumnKinds = document.Columns.Count > 0 ? document.Columns : null,
                        PersonalColumns =
                            document.PersonalColumns.Count > 0 ? document.PersonalColumns : null,
                        Splits = document.SplitsAfter(dataset?.Latest?.Splits),
                    },
                },
                ContractsJson.Options
            ),
            Inputs = [.. files.Select(file => file.Artifact!.Value)],
            SubmittedBy = by,
        };
    }

    private static IEnumerable<string> DescribeFiles(WorkSpec spec)
    {
        foreach (
            var file in JsonSerializer
                .Deserialize<ImportSpec>(spec.Document, ContractsJson.Options)!
                .Files
        )
        {
            if (file.FirstLine > 0)
                yield return $"{file.Name} has grown since its last import and was read from line {file.FirstLine}";
            else if (file.IsRewritten)
                yield return $"{file.Name} has changed since its last import and was read again in full";
        }
    }

    private static JsonElement Result(DatasetManifest manifest, int files) =>
        JsonSerializer.SerializeToElement(
            new
            {
                dataset = manifest.Id,
                rows = manifest.Rows,
                files,
            },
            ContractsJson.Options
        );
}
