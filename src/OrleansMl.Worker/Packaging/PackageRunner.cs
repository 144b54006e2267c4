using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;

namespace OrleansMl.Worker.Packaging;

/// <summary>Runs a <see cref="PackageJob"/>.</summary>
/// <param name="graphs">Runs the graphs that are derived for devices.</param>
public sealed class PackageRunner(IGraphRunner graphs)
{
    /// <exception cref="Contracts.InvalidInputException">Devices cannot train the version.</exception>
    public PackageOutcome Run(PackageJob job, ITrainingObserver observer) =>
        TorchProcess.Run(job, () => PackageBuilder.Run(job, graphs, observer));
}
