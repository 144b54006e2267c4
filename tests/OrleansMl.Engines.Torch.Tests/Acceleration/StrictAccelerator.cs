using System.Runtime.InteropServices;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Acceleration;

/// <summary>
/// LibTorch's <c>lazy</c> device, which stands in for a GPU: it computes real values, rejects CPU operands other than scalars, and
/// its memory cannot be read directly. The <c>meta</c> device is weaker: it accepts a CPU operand in a matrix product, and
/// without Python it has no convolution or ReLU.
/// </summary>
internal static class StrictAccelerator
{
    // c10::DeviceType::Lazy, which TorchSharp has no name for.
    private const DeviceType LazyType = (DeviceType)17;

    private static readonly Lazy<torch.Device> Device = new(Register);

    private delegate void InitializeBackend();

    private delegate nint GetReference();

    private delegate void SyncLiveTensors(
        nint executor,
        nint device,
        nint names,
        nint count,
        byte wait
    );

    /// <summary>Engine options that train on this device, whatever the job names.</summary>
    public static TorchTrainingOptions Options =>
        new() { OpenDevice = _ => Open(), AfterForward = _ => Materialize() };

    public static torch.Device Open()
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux(),
            "The backend is found by its symbols on Linux."
        );
        return Device.Value;
    }

    private static torch.Device Register()
    {
        torch.InitializeDeviceType(DeviceType.CPU);
        Export<InitializeBackend>("_ZN5torch4lazy22InitTorchScriptBackendEv")();

        // Each graph runs once, so TorchScript's profiling executor would only cost time.
        Marshal.WriteByte(Export<GetReference>("_ZN5torch3jit16getProfilingModeEv")(), 0);
        return new torch.Device(LazyType, 0);
    }

    // Otherwise each later read would repeat the forward pass, with new dropout masks and another update of running statistics.
    private static void Materialize()
    {
        var executor = Export<GetReference>("_ZN5torch4lazy17LazyGraphExecutor3GetEv")();
        Export<SyncLiveTensors>(
            "_ZN5torch4lazy17LazyGraphExecutor20SyncLiveTensorsGraphEPKNS0_13BackendDeviceEN3c108ArrayRefINSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEEEEb"
        )(executor, 0, 0, 0, 1);
    }

    private static T Export<T>(string symbol)
        where T : Delegate
    {
        var library = NativeLibrary.Load("torch_cpu", typeof(torch).Assembly, searchPath: null);
        return Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(library, symbol));
    }
}
