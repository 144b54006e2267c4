using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>Caches registered model signatures. They are immutable, so entries need no revalidation. Thread-safe.</summary>
public sealed class ModelSignatures(
    IModelSource source,
    Lazy<IInputFeatures>? features = null,
    ITrainingConventions? conventions = null
) : IDatabaseCache
{
    private const int MaxCached = 4096;
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ModelVersionId, ModelSignature> _signatures = new();
    private readonly ConcurrentDictionary<ModelVersionId, bool> _featured = new();
    private readonly ConcurrentDictionary<ModelVersionId, InputProtection?> _protections = new();

    /// <exception cref="NotFoundException">No such version.</exception>
    public ValueTask<ModelSignature> GetAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        _signatures.TryGetValue(version, out var known)
            ? new(known)
            : new(FetchAsync(version, cancellationToken));

    /// <summary>Returns what callers of a version may send: its inputs, the keys of its feature views, and its time column.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<ModelSignature> OfCallersAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var signature = await GetAsync(version, cancellationToken);
        return UsesFeatures(version)
            ? await features!.Value.OfCallersAsync(version, withTime: true, cancellationToken)
            : signature;
    }

    /// <summary>Returns what a request may send: also the columns that the model's continuous training keeps.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<ModelSignature> OfCallersAsync(
        ModelVersionId version,
        ServingPolicy policy,
        CancellationToken cancellationToken
    ) => KeptColumns.AddTo(await OfCallersAsync(version, cancellationToken), policy.Retraining);

    /// <summary>Returns the signature that describes a served version to its callers.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<ModelSignature> DescribeAsync(
        ModelVersionId version,
        ServingPolicy policy,
        CancellationToken cancellationToken
    )
    {
        var signature = await OfCallsAsync(version, cancellationToken);
        return KeptColumns.Describe(signature, policy.Retraining) is [_, ..] kept
            ? signature with
            {
                KeptColumns = kept,
            }
            : signature;
    }

    /// <summary>Returns what callers of a version must send: keys in place of the features that are looked up by them.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<ModelSignature> OfCallsAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var signature = await GetAsync(version, cancellationToken);
        if (!UsesFeatures(version))
            return signature;

        var callers = await features!.Value.OfCallersAsync(
            version,
            withTime: false,
            cancellationToken
        );
        return callers with { Inputs = [.. callers.Inputs.Where(input => input.Feature is null)] };
    }

    /// <summary>Checks the unit of the dates in tensors that a caller built. Dates that the server parsed need no check.</summary>
    /// <exception cref="InvalidInputException">The dates are not microseconds since 1970.</exception>
    public async ValueTask CheckDatesAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request?.Inputs is { } inputs)
            DateNumbers.Check(await OfCallersAsync(version, cancellationToken), inputs);
    }

    /// <summary>Returns how the version's inputs are pseudonymized or redacted; null if none is.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<InputProtection?> FindProtectionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        await GetAsync(version, cancellationToken);
        return _protections.GetValueOrDefault(version) is { ProtectsInputs: true } found
            ? found
            : null;
    }

    /// <summary>Returns how the version's inputs and the columns that continuous training keeps are protected; null if none is.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    public async ValueTask<InputProtection?> FindProtectionAsync(
        ModelVersionId version,
        RetrainingPolicy? policy,
        CancellationToken cancellationToken
    )
    {
        if (conventions is null || policy is null or { Key: null, Keep: [], CandidateInputs: null })
            return await FindProtectionAsync(version, cancellationToken);

        // A version whose inputs are all numbers has not needed its training data yet.
        if (!_protections.TryGetValue(version, out var protection))
            _protections[version] = protection = await conventions.FindProtectionAsync(
                await FindRecordAsync(version, cancellationToken),
                cancellationToken
            );
        return protection;
    }

    /// <summary>Returns the path from a table's rows to the version's inputs. The caller disposes of it.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    /// <exception cref="InvalidInputException">The table lacks a column, or a column has the wrong type or unit.</exception>
    public async Task<RowInputs> OfRowsAsync(
        ModelVersionId version,
        RowSource rows,
        CancellationToken cancellationToken
    )
    {
        var signature = await GetAsync(version, cancellationToken);
        if (conventions is not null && rows.Dataset is { } dataset)
            await conventions.RequireUnitsAsync(
                version,
                dataset,
                TableInputs.Names(signature),
                cancellationToken
            );

        rows = rows with { Protection = await FindProtectionAsync(version, cancellationToken) };
        return UsesFeatures(version)
            ? await features!.Value.OfRowsAsync(version, rows, cancellationToken)
            : new RowInputs(signature, rows);
    }

    /// <summary>Checks whether a version is known to need no feature lookup.</summary>
    internal bool HasNoFeatures(ModelVersionId version) =>
        _signatures.ContainsKey(version) && !_featured.ContainsKey(version);

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_lock)
        {
            _signatures.Clear();
            _featured.Clear();
            _protections.Clear();
        }
    }

    private bool UsesFeatures(ModelVersionId version) =>
        features is not null && _featured.ContainsKey(version);

    private async Task<ModelVersionSnapshot> FindRecordAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) =>
        await source.FindVersionAsync(version, cancellationToken)
        ?? throw new NotFoundException($"Model version {version} was not found.");

    private async Task<ModelSignature> FetchAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var record = await FindRecordAsync(version, cancellationToken);
        if (_signatures.Count >= MaxCached)
            _signatures.Clear();
        var signature = CallerHints.AddTo(TrainedColumns.SignatureOf(record), record.Lineage.Data);
        var mayBeProtected = InputProtection.MayApply(record.Signature);
        var protection =
            conventions is null || !mayBeProtected
                ? null
                : await conventions.FindProtectionAsync(record, cancellationToken);
        lock (_lock)
        {
            if (mayBeProtected)
                _protections[version] = protection;
            if (signature.Inputs.Any(input => input.Feature is not null))
                _featured[version] = true;
            _signatures[version] = signature;
            return signature;
        }
    }
}
