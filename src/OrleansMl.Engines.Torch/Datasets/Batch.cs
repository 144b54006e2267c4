using TorchSharp;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>A batch of rows as tensors.</summary>
/// <param name="Features">One tensor per input group: image float N×H×W×C, category int64 N, dense float N×W. N doubles when each row has two augmented views.</param>
/// <param name="Targets">One tensor per head: category int64 N, binary float N, number float N, or N×W for a vector (scaled).</param>
internal sealed record Batch(
    int Rows,
    IReadOnlyList<torch.Tensor> Features,
    IReadOnlyList<torch.Tensor> Targets
) : IDisposable
{
    /// <summary>For each output, the probabilistic labels as float N×C, or null. Empty if all labels are hard.</summary>
    public IReadOnlyList<torch.Tensor?> Probabilities { get; init; } = [];

    /// <summary>All tensors.</summary>
    public IEnumerable<torch.Tensor> Tensors =>
        Features.Concat(Targets).Concat(Probabilities.OfType<torch.Tensor>());

    public void Dispose()
    {
        foreach (var tensor in Tensors)
            tensor.Dispose();
    }

    /// <summary>Returns a view of some rows.</summary>
    public Batch Slice(int start, int rows) =>
        new(
            rows,
            [.. Features.Select(tensor => tensor.narrow(0, start, rows))],
            [.. Targets.Select(tensor => tensor.narrow(0, start, rows))]
        )
        {
            Probabilities = [.. Probabilities.Select(tensor => tensor?.narrow(0, start, rows))],
        };

    /// <summary>Copies the batch to a device; returns this instance for the CPU.</summary>
    public Batch To(torch.Device device) =>
        device.type == DeviceType.CPU
            ? this
            : new Batch(
                Rows,
                [.. Features.Select(tensor => tensor.to(device))],
                [.. Targets.Select(tensor => tensor.to(device))]
            )
            {
                Probabilities = [.. Probabilities.Select(tensor => tensor?.to(device))],
            };
}
