using System.IO.Enumeration;
using System.Runtime.InteropServices;

namespace OrleansMl.Platform;

/// <summary>Inspects the native libraries that are installed with this program.</summary>
public static class NativeLibraries
{
    private static readonly string[] VisualCppRuntime =
    [
        "vcruntime140_1.dll",
        "msvcp140_1.dll",
        "vcomp140.dll",
    ];

    /// <summary>The error of a worker that was packaged without LightGBM.</summary>
    public static string MissingLightGbm =>
        $"Boosted trees cannot be trained here: the worker for {RuntimeInformation.RuntimeIdentifier} does not include LightGBM, which is published only for x64 CPUs. Use 'model_type: network', or train on an x64 machine. Trained tree models can be served on every platform.";

    /// <summary>Returns the path of this platform's first library that matches a file name pattern, or null.</summary>
    public static string? Find(string pattern) =>
        $"{AppContext.GetData("NATIVE_DLL_SEARCH_DIRECTORIES")}{Path.PathSeparator}{AppContext.BaseDirectory}"
            .Split(Path.PathSeparator)
            .Where(Directory.Exists)
            .SelectMany(Directory.EnumerateFiles)
            .FirstOrDefault(file =>
                FileSystemName.MatchesSimpleExpression(pattern, Path.GetFileName(file))
            );

    /// <summary>Returns what a user of Windows or macOS must install before the libraries can load, or null.</summary>
    public static string? FindMissingPrerequisite()
    {
        if (OperatingSystem.IsLinux())
            return null;

        if (Find("*e_sqlite3.*") is null)
            return $"This installation has no native libraries for {HostPlatform.Name}. Install the archive for win-x64 or osx-arm64; see docs/operations/windows-and-macos.md.";

        return
            OperatingSystem.IsWindows()
            && Array.Find(VisualCppRuntime, name => !NativeLibrary.TryLoad(name, out _))
                is { } missing
            ? $"ONNX Runtime, LibTorch and LightGBM need the Microsoft Visual C++ Redistributable (x64), but {missing} was not found. Install it with 'winget install Microsoft.VCRedist.2015+.x64'."
            : null;
    }
}
