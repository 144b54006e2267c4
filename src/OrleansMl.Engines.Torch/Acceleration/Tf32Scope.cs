using OrleansMl.Core.Training.Workers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>
/// Lets a training step use TF32, which rounds factors to 10 bits, if the silo allows it. All else keeps full precision: golden outputs and
/// metrics would otherwise differ from the served model's by more than registration tolerates.
/// </summary>
internal readonly struct Tf32Scope : IDisposable
{
    private readonly bool _isOn;

    public Tf32Scope(bool isOn)
    {
        _isOn = isOn;
        if (isOn)
            Set(isOn: true);
    }

    /// <summary>Whether the silo has set <c>Workers:AllowTf32</c>.</summary>
    public static bool IsAllowed { get; } =
        Environment.GetEnvironmentVariable(WorkerProtocol.Tf32Variable) == "1";

    /// <summary>Turns TF32 off. By default, LibTorch uses it in cuDNN, but not in matrix products.</summary>
    public static void TurnOff() => Set(isOn: false);

    public void Dispose()
    {
        if (_isOn)
            TurnOff();
    }

    private static void Set(bool isOn)
    {
        torch.backends.cuda.matmul.allow_tf32 = isOn;
        torch.backends.cudnn.allow_tf32 = isOn;
    }
}
