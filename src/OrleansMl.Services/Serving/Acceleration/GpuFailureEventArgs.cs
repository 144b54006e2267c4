using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>A failure that removes one version from a GPU, or all of them if <see cref="Version"/> is null.</summary>
internal sealed class GpuFailureEventArgs(ServingGpu gpu, ModelVersionId? version) : EventArgs
{
    public ServingGpu Gpu => gpu;

    public ModelVersionId? Version => version;
}
