using OrleansMl.Engines.Torch.Models;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>A trained parameter's own memory, and memory for its gradient.</summary>
internal sealed unsafe class CpuParameter(NetworkParameter parameter, Workspace workspace)
{
    public NetworkParameter Source => parameter;

    public float* Values { get; } = FloatBuffer.Of(parameter.Tensor).Data;

    /// <summary>The gradient, which the layer adds to.</summary>
    public FloatBuffer Gradient { get; } =
        new(workspace.Allocate(parameter.Spec.Elements), (int)parameter.Spec.Elements);

    /// <summary>False while the parameter is frozen.</summary>
    public bool NeedsGradient { get; set; }
}
