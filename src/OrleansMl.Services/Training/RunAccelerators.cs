using OrleansMl.Contracts.Training;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Training;

/// <summary>Keeps runs that cannot use a GPU off the GPU slots.</summary>
internal static class RunAccelerators
{
    private const string CpuOnly =
        "The run takes a CPU slot although compute.accelerator is cuda, because no part of its model can use a GPU.";

    /// <summary>Returns the accelerator to request for a planned run, and a note if a required GPU is not requested.</summary>
    public static async Task<(string Accelerator, IReadOnlyList<string> Notes)> ChooseAsync(
        TrainingConfig config,
        TrainingPlan plan,
        TrainingEncoders encoders,
        IReadOnlyList<PinnedEncoder> pinned,
        CancellationToken cancellationToken
    )
    {
        var requested = config.Compute.Accelerator;
        if (requested == Accelerators.Cpu || plan.NeedsTorch())
            return (requested, []);

        var embedsOnGpu =
            config.PrefersGpuForEncoders()
            && await encoders.UseAsync(
                pinned,
                files => Task.FromResult(files.Any(CanUseGpu)),
                cancellationToken
            );
        if (embedsOnGpu)
            return (requested, []);

        return (Accelerators.Cpu, requested == Accelerators.Cuda ? [CpuOnly] : []);
    }

    private static bool CanUseGpu(EncoderFile file) =>
        InferenceGraph.TryRead(
            () => File.OpenRead(file.Path),
            file.Encoder.Signature,
            [Encoders.Output],
            out _
        )
            is not null;
}
