using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>One operation of a <see cref="CpuNetwork"/>, bound to its input, output and parameters.</summary>
internal abstract class CpuLayer(Activations output)
{
    public Activations Output => output;

    /// <summary>Whether the layer's input or one of its parameters needs a gradient in this step.</summary>
    public abstract bool NeedsGradient { get; }

    /// <summary>Computes the output as in training.</summary>
    public abstract void Forward(Batch batch);

    /// <summary>Adds to the gradients of the input and the parameters that need one. It is called only if <see cref="NeedsGradient"/>.</summary>
    public abstract void Backward(Batch batch);
}
