using System.Runtime.InteropServices;
using OrleansMl.Platform;

namespace OrleansMl.Engines.Torch.Acceleration;

/// <summary>Loads LibTorch's OpenMP runtime without LibTorch, so that a process can train trees now and a network later with one runtime.</summary>
internal static class TorchOpenMp
{
    // LibTorch for macOS looks for these two in Homebrew's folder and on its build machine, unless they are loaded already.
    private static readonly string[] Patterns = OperatingSystem.IsMacOS()
        ? ["libomp.dylib", "libc10.dylib"]
        : ["libgomp*.so.1"];

    private static readonly Lazy<nint[]> Handles = new(() => Array.ConvertAll(Patterns, TryLoad));

    /// <summary>Loads the runtime if this build of LibTorch brings one.</summary>
    public static void Load() => _ = Handles.Value;

    private static nint TryLoad(string pattern) =>
        Find(pattern) is { } file && NativeLibrary.TryLoad(file, out var handle) ? handle : 0;

    private static string? Find(string pattern) =>
        LibTorchInstallation.SelectedFolder is { } folder
            ? Directory.EnumerateFiles(folder, pattern).FirstOrDefault()
            : NativeLibraries.Find(pattern);
}
