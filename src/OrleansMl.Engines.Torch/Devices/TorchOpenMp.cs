using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Devices;

/// <summary>Loads LibTorch's OpenMP runtime without LibTorch, so that a process can train trees now and a network later with one runtime.</summary>
internal static class TorchOpenMp
{
    private static readonly Lazy<nint> Runtime = new(() =>
    {
        var folders =
            $"{AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES")}{Path.PathSeparator}{AppContext.BaseDirectory}";
        var file = folders
            .Split(Path.PathSeparator)
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "libgomp*.so.1"))
            .FirstOrDefault();
        return file is not null && NativeLibrary.TryLoad(file, out var handle) ? handle : 0;
    });

    /// <summary>Loads the runtime if this build of LibTorch brings one.</summary>
    public static void Load() => _ = Runtime.Value;
}
