using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Services.Training;

/// <summary>Resolves the pretrained encoders that runs and searches name.</summary>
/// <param name="grains">The grain factory.</param>
/// <param name="local">Model files on this machine.</param>
public sealed class TrainingEncoders(IGrainFactory grains, ILocalArtifacts local)
{
    /// <summary>Resolves references to the versions that they mean now.</summary>
    /// <exception cref="NotFoundException">A version does not exist.</exception>
    /// <exception cref="InvalidInputException">A version is not an encoder.</exception>
    public async Task<IReadOnlyList<PinnedEncoder>> PinAsync(
        IEnumerable<string> references,
        CancellationToken cancellationToken
    )
    {
        List<PinnedEncoder> pinned = [];
        foreach (var reference in references)
        {
            var version = await FindAsync(reference, cancellationToken)
                ?? throw new NotFoundException(
                    $"The encoder '{reference}' was not found. {EncoderAdvice.Import}"
                );
            if (version.Pipeline is not null || Encoders.InputOf(version.Signature) is null)
                throw new InvalidInputException(
                    $"{version.Id} is not an encoder: expected a model with one image-file or text input and an output named '{Encoders.Output}'. {EncoderAdvice.Import}"
                );

            // Promoting an INT8 version for serving must not break the configurations that train on the model.
            if (version.Lineage.QuantizedFrom is { } original && reference != $"{version.Id}")
                version = await FindAsync($"{original}", cancellationToken) ?? version;
            pinned.Add(Pin(reference, version));
        }
        return pinned;
    }

    /// <summary>Resolves a configuration's encoders, followed by the ones that it may inherit from its start version.</summary>
    internal async Task<IReadOnlyList<PinnedEncoder>> PinWithInheritedAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        List<PinnedEncoder> pinned =
        [
            .. await PinAsync(config.EncoderReferences, cancellationToken),
        ];
        var start = config.StartFrom is { } from
            ? await FindAsync(from.Model, cancellationToken)
            : null;
        var inherited = await PinContainedAsync(start, cancellationToken);
        return
        [
            .. pinned,
            .. inherited.ExceptBy(pinned.Select(encoder => encoder.Version), encoder =>
                encoder.Version
            ),
        ];
    }

    /// <summary>Resolves the encoders that a version contains. The planner reports a deleted one, if it is needed.</summary>
    internal async Task<IReadOnlyList<PinnedEncoder>> PinContainedAsync(
        ModelVersionSnapshot? model,
        CancellationToken cancellationToken
    )
    {
        List<PinnedEncoder> pinned = [];
        foreach (var id in model?.Lineage.Encoders ?? [])
        {
            if (await FindAsync($"{id}", cancellationToken) is { } version)
                pinned.Add(Pin($"{id}", version));
        }

        return pinned;
    }

    /// <summary>Calls a planning function while the encoders' files are on this machine.</summary>
    internal async Task<T> UseAsync<T>(
        IReadOnlyList<PinnedEncoder> encoders,
        Func<IReadOnlyList<EncoderFile>, Task<T>> plan,
        CancellationToken cancellationToken
    )
    {
        if (encoders.Count == 0)
            return await plan([]);

        List<IArtifactLease> leases = [];
        try
        {
            foreach (var encoder in encoders)
                leases.Add(await local.AcquireAsync(encoder.Onnx, cancellationToken));

            // Planning may analyze the graphs, which takes too long for the thread pool.
            return await DedicatedThread
                .RunAsync(
                    () =>
                        plan([
                            .. encoders.Zip(leases, (encoder, lease) =>
                                new EncoderFile(encoder, lease.Path) { Open = File.OpenRead }
                            ),
                        ]),
                    cancellationToken
                )
                .Unwrap();
        }
        finally
        {
            leases.ForEach(lease => lease.Dispose());
        }
    }

    private static PinnedEncoder Pin(string reference, ModelVersionSnapshot version) =>
        new()
        {
            Reference = reference,
            Version = version.Id,
            Onnx = version.Onnx,
            Signature = version.Signature,
        };

    private async Task<ModelVersionSnapshot?> FindAsync(
        string reference,
        CancellationToken cancellationToken
    )
    {
        var (name, alias) = ModelStepReference.Parse(reference)!.Value;
        var grain = grains.GetGrain<IModelGrain>(name);
        return await grain.ResolveAsync(alias, cancellationToken) is { } version
            ? await grain.GetVersionAsync(version, cancellationToken)
            : null;
    }
}
