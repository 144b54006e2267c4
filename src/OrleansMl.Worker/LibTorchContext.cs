using System.Reflection;
using System.Runtime.Loader;
using System.Runtime.Versioning;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Platform;

namespace OrleansMl.Worker;

/// <summary>
/// Runs the worker with the node's LibTorch. TorchSharp loads the worker's own copy by its path, even if another is loaded already, and
/// only a load context can redirect that.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class LibTorchContext(string folder) : AssemblyLoadContext("LibTorch")
{
    private readonly Lazy<nint> _libTorch = new(() => LoadOrExit(folder));

    /// <summary>Whether the calling code runs in such a context.</summary>
    public static bool IsCurrent => GetLoadContext(typeof(LibTorchContext).Assembly) != Default;

    /// <summary>Runs the program again, in this context, and returns its exit code.</summary>
    public int Run(string[] arguments) =>
        (int)
            LoadFromAssemblyName(typeof(LibTorchContext).Assembly.GetName())
                .EntryPoint!.Invoke(
                    obj: null,
                    BindingFlags.DoNotWrapExceptions,
                    binder: null,
                    [arguments],
                    culture: null
                )!;

    /// <summary>Loads TorchSharp and the assemblies that refer to it. All others are shared with the default context.</summary>
    protected override Assembly? Load(AssemblyName assemblyName) =>
        assemblyName.Name is "OrleansMl.Worker" or "OrleansMl.Engines.Torch" or "TorchSharp"
            ? LoadFromAssemblyPath(
                Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll")
            )
            : null;

    /// <inheritdoc/>
    protected override nint LoadUnmanagedDll(string unmanagedDllName)
    {
        if (unmanagedDllName is not ("torch_cpu" or "torch_cuda" or "LibTorchSharp"))
            return 0;

        // TorchSharp's own library is found as usual, and binds to the LibTorch that is loaded by then.
        var handle = _libTorch.Value;
        return unmanagedDllName is "LibTorchSharp" ? 0 : handle;
    }

    // TorchSharp would swallow an exception, and advise installing a NuGet package.
    private static nint LoadOrExit(string folder)
    {
        try
        {
            return LibTorchInstallation.Load(folder);
        }
        catch (DllNotFoundException e)
        {
            Console.Error.WriteLine(
                $"Workers:LibTorch: the LibTorch in '{folder}' does not load: {e.Message}. Use a complete installation of PyTorch {LibTorchInstallation.Release}, or add the folder of a missing library to LD_LIBRARY_PATH."
            );
            HostPlatform.Processes.ExitImmediately(WorkerProtocol.ExitDeviceUnavailable);
            throw;
        }
    }
}
