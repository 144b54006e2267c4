using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Grains.Tests.Serving.Acceleration;

/// <summary>GPUs whose sessions echo their first input, and fail on demand.</summary>
internal sealed class FakeGpus : IAcceleratorEngine
{
    /// <summary>By device, the fault with which its runs fail.</summary>
    public ConcurrentDictionary<string, AcceleratorFault> RunFaults { get; } = new();

    /// <summary>The memory limit below which a load fails.</summary>
    public long NeededBytes { get; set; }

    /// <summary>The memory that each run allocates at once.</summary>
    public long RunBytes { get; set; }

    public string? CpuPreference { get; set; }

    /// <summary>The device of each run.</summary>
    public ConcurrentQueue<string> Runs { get; } = new();

    public string Describe(string device) => "fake";

    public string? FindCpuPreference(string path) => CpuPreference;

    public IAcceleratorSession Load(
        string path,
        ModelSignature signature,
        AcceleratorLoadOptions options
    ) =>
        options.MemoryLimit >= NeededBytes
            ? new Session(this, options.Device, options.MemoryLimit, signature)
            : throw new AcceleratorException(
                AcceleratorFault.MemoryLimit,
                "The arena is too small."
            );

    private sealed class Session(FakeGpus gpus, string device, long limit, ModelSignature signature)
        : IAcceleratorSession
    {
        public ModelSignature Signature => signature;

        public long? InlineVolume => null;

        public IReadOnlyDictionary<string, int> CpuNodes { get; } = new Dictionary<string, int>();

        public double Difference => 0;

        public IReadOnlyList<InferenceTensor> Run(
            IReadOnlyList<InferenceTensor> inputs,
            IReadOnlyList<string> outputs,
            TensorMemory? memory
        )
        {
            if (gpus.RunFaults.TryGetValue(device, out var fault))
                throw new AcceleratorException(fault, $"The device {device} failed.");
            if (gpus.RunBytes > limit)
                throw new AcceleratorException(
                    AcceleratorFault.MemoryLimit,
                    "The arena is too small."
                )
                {
                    RequestedBytes = gpus.RunBytes,
                };

            gpus.Runs.Enqueue(device);
            return [inputs[0] with { Name = "y" }];
        }

        public void Dispose() { }
    }
}
