using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>A version on one of this silo's GPUs. An accelerator failure makes the version move, and tells the caller to retry.</summary>
internal sealed class GpuSession(
    ModelVersionId version,
    IAcceleratorSession session,
    ServingGpu gpu,
    GpuAllowance allowance,
    ServingGpus gpus
) : IInferenceSession
{
    private AcceleratorException? _failure;

    public ServingGpu Gpu => gpu;

    public IReadOnlyDictionary<string, int> CpuNodes => session.CpuNodes;

    public ModelSignature Signature => session.Signature;

    public long? InlineVolume => null;

    public IReadOnlyList<InferenceTensor> Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        TensorMemory? memory = null
    )
    {
        // Requests that were queued at the time of the failure must not use the accelerator.
        if (Volatile.Read(ref _failure) is { } earlier)
            throw CreateError(earlier);

        try
        {
            return session.Run(inputs, outputs, memory);
        }
        catch (AcceleratorException error) when (allowance.CannotSatisfy(error))
        {
            throw CreateRejection();
        }
        catch (AcceleratorException error)
        {
            if (Interlocked.CompareExchange(ref _failure, error, null) is null)
                gpus.RecordFailure(version, gpu, error);
            throw CreateError(error);
        }
    }

    public void Dispose() => session.Dispose();

    // The inner exception is omitted, because it cannot be sent to other silos.
    private UnavailableException CreateError(AcceleratorException error) =>
        new($"Model version {version} is being loaded again; retry the request. {error.Message}");

    private InvalidInputException CreateRejection() =>
        new(
            $"the request needs more memory on {gpu.Name} than the device's budget of {gpu.BudgetBytes:N0} bytes (Silo:ServingDevices). Send fewer or smaller rows."
        );
}
