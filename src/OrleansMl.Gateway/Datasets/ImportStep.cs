using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Imports the files of a folder that the dataset doesn't have yet.</summary>
internal sealed class ImportStep(
    IGrainFactory grains,
    IArtifactStore store,
    Derivations derivations,
    IOptions<GatewayOptions> options,
    TimeProvider time
) : DocumentStep<ImportStepDocument>
{
    private readonly NewFiles _new = new(derivations, time);

    public override string Name => "import";

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        ImportStepDocument ask,
        CancellationToken stop
    )
    {
        var work = grains.GetGrain<IWorkGrain>(call.Id);
        // What an earlier attempt has begun is this step's import, whatever lies in the folder now.
        var spec =
            (await Patience.CallAsync(() => work.GetAsync(stop), time, stop))?.Spec
            ?? await PrepareAsync(ask, call.By, stop);
        var dataset = grains.GetGrain<IDatasetGrain>(ask.Dataset);
        if (spec is null)
        {
            var there =
                await Patience.CallAsync(() => dataset.GetVersionAsync(null, stop), time, stop)
                ?? throw new InvalidInputException(
                    $"there is no file to begin with: {string.Join(", ", ask.Files)}"
                );
            return new StepResult(Result(there, files: 0), WasThere: true)
            {
                Note = "no new files",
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
            await Patience.CallAsync(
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
        );
    }

    public override Task CancelAsync(string id) =>
        AwaitedWork.CancelAsync(grains.GetGrain<IWorkGrain>(id), time);

    /// <summary>Stores the new files, and says how they are imported; null: there are none.</summary>
    private async Task<WorkSpec?> PrepareAsync(
        ImportStepDocument ask,
        string by,
        CancellationToken stop
    )
    {
        var dataset = await Patience.CallAsync(
            () => grains.GetGrain<IDatasetGrain>(ask.Dataset).GetAsync(stop),
            time,
            stop
        );
        var paths = ask.Files.SelectMany(pattern => ImportRoots.List(pattern, options.Value));
        List<ImportFile> files = [];
        foreach (var path in await _new.FindAsync(paths, dataset, stop))
        {
            await using var content = File.OpenRead(path);
            var stored = await store.PutAsync(content, stop);
            files.Add(new ImportFile(Path.GetFileName(path), stored.Id, null));
        }
        if (files.Count == 0)
            return null;
        return new WorkSpec
        {
            Kind = ImportWork.Kind,
            Document = JsonSerializer.Serialize(
                new ImportSpec
                {
                    Dataset = ask.Dataset,
                    Files = files,
                    Options = new DatasetImportOptions
                    {
                        Append = ask.Append && dataset?.Latest is not null,
                        ColumnKinds = ask.Columns.Count > 0 ? ask.Columns : null,
                        Splits = ask.SplitsAfter(dataset?.Latest?.Splits),
                    },
                },
                ContractsJson.Options
            ),
            Inputs = [.. files.Select(file => file.Artifact!.Value)],
            SubmittedBy = by,
        };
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
