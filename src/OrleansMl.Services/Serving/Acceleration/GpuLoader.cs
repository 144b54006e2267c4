using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>Checks this silo's GPUs at startup, and loads a version on the first one that can run it.</summary>
internal sealed partial class GpuLoader(
    ServingGpus gpus,
    IOptions<PredictorOptions> options,
    ILogger<GpuLoader> logger,
    IAcceleratorEngine? engine = null
) : IHostedService
{
    private IAcceleratorEngine Engine =>
        engine
        ?? throw new InvalidOperationException("This silo has GPUs, but no engine for them.");

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var gpu in gpus.All)
        {
            try
            {
                var description = Engine.Describe(gpu.Name);
                LogReady(gpu.Name, description, gpu.BudgetBytes);
            }
            catch (AcceleratorException error)
            {
                gpus.RecordOutage(gpu, error);
            }
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Loads a version, or returns null if no GPU can run it. Blocks.</summary>
    /// <param name="record">The version.</param>
    /// <param name="path">Its file.</param>
    /// <param name="requested">The policy's device.</param>
    /// <param name="template">The load options, except for the device and its memory.</param>
    /// <param name="reserve">Frees memory on a GPU, replacing the previous reservation.</param>
    public GpuSession? Load(
        ModelVersionSnapshot record,
        string path,
        ServingDevice requested,
        AcceleratorLoadOptions template,
        Action<ServingGpu?, long> reserve
    )
    {
        if (requested == ServingDevice.Auto && Engine.FindCpuPreference(path) is { } reason)
        {
            gpus.PreferCpu(record.Id, reason);
            return null;
        }

        foreach (var gpu in gpus.FindCandidates(record.Id, requested))
        {
            if (TryLoad(record, path, gpu, template, reserve) is { } session)
                return session;
        }
        return null;
    }

    private GpuSession? TryLoad(
        ModelVersionSnapshot record,
        string path,
        ServingGpu gpu,
        AcceleratorLoadOptions template,
        Action<ServingGpu?, long> reserve
    )
    {
        // Each attempt that reaches its memory limit doubles the workspace, until the budget is too small.
        while (true)
        {
            var allowance = Allow(record.Id, path, gpu);
            try
            {
                // A missing driver must not cost other versions their memory.
                Engine.Describe(gpu.Name);
                if (allowance.Weights + options.Value.DeviceWorkspaceBytes > gpu.BudgetBytes)
                    throw TooLarge(allowance, gpu);

                reserve(gpu, allowance.Bytes);
                var session = Engine.Load(
                    path,
                    record.Signature,
                    template with
                    {
                        Device = gpu.Name,
                        MemoryLimit = allowance.Bytes,
                    }
                );
                return new GpuSession(record.Id, session, gpu, allowance, gpus);
            }
            catch (AcceleratorException error)
            {
                var failure = allowance.CannotSatisfy(error) ? TooLarge(allowance, gpu) : error;
                gpus.RecordFailure(record.Id, gpu, failure);
                if (failure.Fault != AcceleratorFault.MemoryLimit)
                    return null;
            }
        }
    }

    private static AcceleratorException TooLarge(GpuAllowance allowance, ServingGpu gpu) =>
        new(
            AcceleratorFault.Unsupported,
            $"The version needs {allowance.Weights:N0} bytes and its workspace on {gpu.Name}, but the device's budget is {gpu.BudgetBytes:N0} bytes (Silo:ServingDevices)."
        );

    // A workspace that large requests have grown must not keep the version off the GPU.
    private GpuAllowance Allow(ModelVersionId version, string path, ServingGpu gpu)
    {
        var weights = (long)(new FileInfo(path).Length * options.Value.MemoryFactor);
        var bytes = Math.Min(gpu.BudgetBytes, weights + gpus.WorkspaceOf(version));
        return new(weights, bytes, gpu.BudgetBytes);
    }

    [LoggerMessage(
        LogLevel.Information,
        "Serving on {Device} ({Description}) with a memory budget of {Bytes} bytes."
    )]
    private partial void LogReady(string device, string description, long bytes);
}
