using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Quantization;
using OrleansMl.Core.Work;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Quantization;

/// <summary>Quantizes a version, measures the result and registers it. A repeated attempt writes the same file and finds the same version.</summary>
public sealed class QuantizeWork(
    IGrainFactory grains,
    ILocalArtifacts local,
    IArtifactStore store,
    ComparedVersions versions,
    QuantizationBench bench,
    TimeProvider time
) : IWork<QuantizeDocument, QuantizationResult>, IDerivedWork<QuantizeDocument, QuantizationResult>
{
    public static WorkTraits Traits =>
        new() { SubjectPage = "models/{subject}", DeletedWith = DeletionKinds.Model };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        QuantizeDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);

        var parts = document.Model.Split('@');
        var model = await grains.GetGrain<IModelGrain>(parts[0]).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Model '{parts[0]}' was not found.");
        var original = await GetAsync(
            VersionReferences.Resolve(model, parts.ElementAtOrDefault(1) ?? ""),
            cancellationToken
        );
        if (QuantizationObstacles.Find(original) is { } obstacle)
            throw new InvalidInputException(obstacle);

        return await FindScoringObstacleAsync(original, document, cancellationToken) is null
            ?
            [
                .. (
                    await versions.FindAsync(
                        ToEvaluation(original, document),
                        "",
                        cancellationToken
                    )
                ).Distinct(),
            ]
            : [LineageNodeIds.Of(original.Id)];
    }

    /// <inheritdoc/>
    /// <remarks>A decision of promotion rules is not reused, because the champion may have changed.</remarks>
    public async Task<bool> IsReusableAsync(
        QuantizationResult result,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(result);
        var model = await grains
            .GetGrain<IModelGrain>(result.Model.Name)
            .GetAsync(cancellationToken);
        return result.Promotion is null && model?.IsServable(result.Model.Version) == true;
    }

    /// <inheritdoc/>
    public async Task<QuantizationResult> RunAsync(
        WorkContext<QuantizeDocument, QuantizationResult> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var id = ModelVersionId.Parse(work.MadeOf[0].Split('/')[1], CultureInfo.InvariantCulture);
        var original = await GrainRetry.CallAsync(() => GetAsync(id, stop), time, stop);
        using var source = await local.AcquireAsync(original.Onnx, stop);

        var path = Path.Combine(Path.GetTempPath(), $"oml-quantized-{Guid.NewGuid():N}.onnx");
        try
        {
            var warnings = await DedicatedThread.RunAsync(
                () => Quantize(original, source.Path, path, stop),
                stop
            );
            var measured = await bench.MeasureAsync(
                original,
                (source.Path, path),
                work.MadeOf.Count > 1 ? (work.MadeOf, ToEvaluation(original, work.Document)) : null,
                done => work.ReportAsync(done, unit: "predictions"),
                stop
            );

            await using var file = File.OpenRead(path);
            var onnx = (await store.PutModelAsync(file, stop)).Id;
            var version = await GrainRetry.CallAsync(
                () => RegisterAsync(work, original, onnx, measured.Comparison, warnings, stop),
                time,
                stop
            );
            return measured with
            {
                Model = version.Id,
                Comparison = measured.Comparison is { } scores
                    ? scores with
                    {
                        Model = version.Id,
                    }
                    : null,
                Promotion = version.Promotion,
                Notes = [.. measured.Notes, .. version.Notes],
            };
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Writes the INT8 file, and returns the quantizer's warnings.</summary>
    private static IReadOnlyList<string> Quantize(
        ModelVersionSnapshot original,
        string source,
        string target,
        CancellationToken stop
    )
    {
        try
        {
            var model = OnnxModel.Read(() => File.OpenRead(source));
            var warnings = GraphQuantizer.Quantize(model, original.Signature, stop);
            using var file = File.Create(target);
            model.Write(file);
            return warnings;
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"{original.Id} cannot be quantized: {error.Message}",
                error
            );
        }
    }

    private async Task<ModelVersionSnapshot> RegisterAsync(
        WorkContext<QuantizeDocument, QuantizationResult> work,
        ModelVersionSnapshot original,
        ArtifactId onnx,
        ModelComparison? scores,
        IReadOnlyList<string> warnings,
        CancellationToken stop
    )
    {
        // Scores show whether lost weights matter, so the quantizer's warnings are needed only without them.
        List<string> notes = [.. scores is null ? warnings : scores.Warnings ?? []];
        var isTest =
            scores is not null
            && QuantizedEvaluations.AreTestScores(original, scores, work.Document.Split);
        if (scores is null)
            notes.Add(
                $"The INT8 version was not scored. {await FindScoringObstacleAsync(original, work.Document, stop)}"
            );
        else if (!isTest)
            notes.Add(
                $"The scores are not stored for promotion rules, because they were not measured on the test rows of {original.Id}."
            );

        var task = await grains.GetGrain<IWorkGrain>(work.Id).GetAsync(stop);

        // It gets no golden sample: tiny differences between CPUs can change how an activation is rounded.
        var registration = new ModelRegistration
        {
            CommandId =
                $"quantize-{Derivations.HashOf(work.Id, $"{work.Start.SubmittedAt:O}")[..32]}",
            Onnx = onnx,
            Signature = original.Signature,
            Lineage = original.Lineage with { QuantizedFrom = original.Id, Original = null },
            Evaluations = [.. QuantizedEvaluations.Of(original, isTest ? scores : null)],
            PromotionRules = work.Document.When ?? [],
            RegisteredBy = task?.Spec.SubmittedBy ?? "",
            Notes = notes,
            Unbatched = original.Unbatched,
            Warnings = original.Warnings,
        };
        return await grains
            .GetGrain<IModelGrain>(original.Id.Name)
            .RegisterVersionAsync(registration, stop);
    }

    /// <summary>Returns why the default rows cannot be scored. Null if they can, or if the document asks for scores, which must then succeed.</summary>
    private async Task<string?> FindScoringObstacleAsync(
        ModelVersionSnapshot original,
        QuantizeDocument document,
        CancellationToken cancellationToken
    )
    {
        const string Advice = "To score it, specify a labeled dataset.";
        var mustScore = document is not { Dataset: null, Split: "test", When: null };
        if (
            original.Lineage.Privacy is not null
            && (document.Dataset is not { } named || original.Lineage.Protects(named.Split('@')[0]))
        )
        {
            const string Exact =
                "Scores on its training dataset would not be differentially private. To score it, specify another labeled dataset.";
            return mustScore ? throw new InvalidInputException($"{original.Id}: {Exact}") : Exact;
        }
        if (mustScore)
            return null;
        if (original.Lineage.Dataset is not { } id)
            return $"Its training dataset is unknown. {Advice}";

        try
        {
            var dataset = await grains
                .GetGrain<IDatasetGrain>(id.Name)
                .GetVersionAsync(id.Version, cancellationToken);
            if (dataset?.Statistics.Any(split => split is { Split: "test", Rows: > 0 }) != true)
                return $"{id} has no test rows. {Advice}";

            await versions.FindAsync(ToEvaluation(original, document), "", cancellationToken);
            return null;
        }
        catch (InvalidInputException error)
        {
            return error.Message;
        }
    }

    private static EvaluateDocument ToEvaluation(
        ModelVersionSnapshot original,
        QuantizeDocument document
    ) =>
        new()
        {
            Model = $"{original.Id}",
            Against = $"{original.Id}",
            Dataset = document.Dataset,
            Split = document.Split,
        };

    private async Task<ModelVersionSnapshot> GetAsync(
        ModelVersionId id,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IModelGrain>(id.Name).GetVersionAsync(id.Version, cancellationToken)
        ?? throw new NotFoundException($"Model version {id} was not found.");
}
