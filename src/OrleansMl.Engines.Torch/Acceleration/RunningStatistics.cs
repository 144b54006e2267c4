using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Models;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>A copy of batch normalization's running statistics, so that a forward pass that is repeated counts only once.</summary>
internal sealed class RunningStatistics : IDisposable
{
    private static readonly string HeadPrefix = ParameterNames.Head("");

    private readonly torch.Tensor[] _statistics;
    private readonly torch.Tensor? _saved;

    /// <summary>Copies the current statistics.</summary>
    public RunningStatistics(NetworkParameters parameters)
    {
        _statistics =
        [
            .. parameters.All.Where(array => !array.Spec.Trained).Select(array => array.Tensor),
        ];
        _saved = _statistics.Length > 0 ? torch.cat(_statistics, 0) : null;
        InTrunk = parameters.All.Any(array =>
            !array.Spec.Trained && !array.Spec.Name.StartsWith(HeadPrefix, StringComparison.Ordinal)
        );
    }

    /// <summary>Whether an encoder or the combiner uses batch normalization.</summary>
    public bool InTrunk { get; }

    /// <summary>Sets the network's statistics back to the copy.</summary>
    public void Restore()
    {
        var start = 0L;
        foreach (var statistic in _statistics)
        {
            using var saved = _saved!.narrow(0, start, statistic.shape[0]);
            statistic.copy_(saved);
            start += statistic.shape[0];
        }
    }

    public void Dispose() => _saved?.Dispose();
}
