using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace OrleansMl.Platform;

/// <summary>A LibTorch that is installed on this machine, which workers load instead of their own.</summary>
/// <param name="Folder">The folder that holds its libraries.</param>
/// <param name="Version">Its version, such as <c>2.10.0</c>.</param>
public sealed partial record LibTorchInstallation(string Folder, string Version)
{
    /// <summary>The release that TorchSharp is compiled against. LibTorch's C++ interface changes with each minor version.</summary>
    public const string Release = "2.10";

    private const string Variable = "OML_WORKER_LIBTORCH";
    private const string CpuLibrary = "libtorch_cpu.so";
    private const string VersionFile = "share/cmake/Torch/TorchConfigVersion.cmake";

    private static readonly string[] Required = ["libtorch.so", "libc10.so"];
    private static readonly string[] CppRuntime = ["libgcc_s.so.1", "libstdc++.so.6"];

    /// <summary>The folder that the silo chose for this worker, or null if the worker uses its own LibTorch.</summary>
    public static string? SelectedFolder => Environment.GetEnvironmentVariable(Variable);

    /// <summary>Whether it is a build for NVIDIA GPUs.</summary>
    public bool HasCuda => HasCudaIn(Folder);

    [GeneratedRegex("""PACKAGE_VERSION "(?<version>[^"]+)""", RegexOptions.NonBacktracking)]
    private static partial Regex VersionLine { get; }

    /// <summary>Returns whether a folder holds LibTorch's build for NVIDIA GPUs.</summary>
    public static bool HasCudaIn(string folder) =>
        File.Exists(Path.Combine(folder, "libtorch_cuda.so"));

    /// <summary>Finds LibTorch in a conda or virtual environment, in site-packages, or in an unpacked archive, and checks it without loading it.</summary>
    /// <exception cref="InvalidOperationException">The folder has no LibTorch that the worker can use; the message says why.</exception>
    public static LibTorchInstallation Find(string path)
    {
        if (!OperatingSystem.IsLinux())
            throw new InvalidOperationException("another LibTorch can be used only on Linux.");

        try
        {
            var folder = FindFolder(Path.GetFullPath(path));
            var installation = new LibTorchInstallation(folder, ReadVersion(folder));
            installation.Check();
            return installation;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidOperationException($"'{path}' cannot be read: {e.Message}", e);
        }
    }

    /// <summary>Loads the libraries of a folder and TorchSharp's own library, and returns the handle of LibTorch.</summary>
    /// <exception cref="DllNotFoundException">A library or a symbol is missing; the message names it.</exception>
    [SupportedOSPlatform("linux")]
    public static nint Load(string folder)
    {
        // As in Python, MKL finds its kernels only if the dependencies' symbols are global.
        var dependencies = Path.Combine(folder, "libtorch_global_deps.so");
        if (File.Exists(dependencies))
            Open(dependencies, LoadMode.Lazy | LoadMode.Global);

        var handle = Open(Path.Combine(folder, "libtorch.so"), LoadMode.Lazy);

        // Otherwise a function that this build lacks would end the process in the middle of a run.
        if (NativeLibraries.Find("libLibTorchSharp.so") is { } binding)
            Open(binding, LoadMode.Now);
        return handle;
    }

    /// <summary>Makes a worker that starts with this environment load this installation.</summary>
    public void Select(IDictionary<string, string?> environment)
    {
        ArgumentNullException.ThrowIfNull(environment);
        environment[Variable] = Folder;

        // Conda's libraries need its C++ runtime, but .NET would load the system's first. LD_LIBRARY_PATH would also replace OpenSSL and ICU.
        environment.TryGetValue("LD_PRELOAD", out var inherited);
        if (OwnCppRuntime().ToList() is { Count: > 0 } runtime)
            environment["LD_PRELOAD"] = string.Join(':', [inherited, .. runtime]).TrimStart(':');
    }

    private static string FindFolder(string root)
    {
        if (!Directory.Exists(root))
            throw new InvalidOperationException($"the folder '{root}' was not found.");

        var lib = Path.Combine(root, "lib");
        var pythons = Directory.Exists(lib) ? Directory.GetDirectories(lib, "python3*") : [];
        string[] candidates =
        [
            root,
            lib,
            Path.Combine(root, "torch/lib"),
            .. pythons.Select(python => Path.Combine(python, "site-packages/torch/lib")),
        ];

        // Conda's Python package only links to the environment's libraries.
        return candidates
            .Select(folder => new FileInfo(Path.Combine(folder, CpuLibrary)))
            .Where(file => file.Exists)
            .Select(file => file.ResolveLinkTarget(returnFinalTarget: true) ?? file)
            .Select(file => Path.GetDirectoryName(file.FullName))
            .FirstOrDefault()
            ?? throw new InvalidOperationException(
                $"expected a conda or virtual environment with PyTorch, or an unpacked LibTorch archive, but '{root}' has no {CpuLibrary} in lib, torch/lib or lib/python3*/site-packages/torch/lib."
            );
    }

    private static string ReadVersion(string folder)
    {
        var file = Path.GetFullPath(Path.Combine(folder, "..", VersionFile));
        return
            File.Exists(file)
            && VersionLine.Match(File.ReadAllText(file)) is { Success: true } match
            ? match.Groups["version"].Value
            : throw new InvalidOperationException(
                $"the version of the LibTorch in '{folder}' is unknown, because '{file}' is missing or names none. Use a complete installation of PyTorch {Release}."
            );
    }

    [SupportedOSPlatform("linux")]
    private static nint Open(string file, LoadMode mode)
    {
        // The runtime's own lookups clear the error, so nothing may be bound or marshaled between the last two calls.
        var name = Marshal.StringToCoTaskMemUTF8(file);
        try
        {
            _ = LastLoadError();
            var handle = OpenLibrary(name, mode);
            var error = LastLoadError();
            return handle != 0
                ? handle
                : throw new DllNotFoundException(Marshal.PtrToStringUTF8(error) ?? file);
        }
        finally
        {
            Marshal.FreeCoTaskMem(name);
        }
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "dlopen")]
    private static partial nint OpenLibrary(nint file, LoadMode mode);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "dlerror")]
    private static partial nint LastLoadError();

    private IEnumerable<string> OwnCppRuntime() =>
        CppRuntime.Select(name => Path.Combine(Folder, name)).Where(File.Exists);

    private void Check()
    {
        if (!$"{Version}.".StartsWith($"{Release}.", StringComparison.Ordinal))
            throw new InvalidOperationException(
                $"expected LibTorch {Release}, got {Version} in '{Folder}'. Other releases are not binary compatible with the worker. Install PyTorch {Release} in an environment of its own."
            );

        string[] needed = HasCuda ? [.. Required, "libc10_cuda.so"] : Required;
        if (Array.Find(needed, name => !File.Exists(Path.Combine(Folder, name))) is { } missing)
            throw new InvalidOperationException(
                $"the LibTorch in '{Folder}' is incomplete: {missing} was not found."
            );

        if (OwnCppRuntime().Any() && Folder.AsSpan().ContainsAny(' ', ':'))
            throw new InvalidOperationException(
                $"expected a path without spaces and colons, got '{Folder}'. The system's loader cannot preload its C++ runtime."
            );
    }

    [Flags]
    private enum LoadMode
    {
        Lazy = 1,
        Now = 2,
        Global = 0x100,
    }
}
