namespace OrleansMl.Benchmarks;

/// <summary>How a benchmark is to run.</summary>
/// <param name="Rounds">Interleaved measurements per side, of which the median is reported. Default 5.</param>
/// <param name="Data">Folder with the IDX files of Fashion-MNIST, gzip or not. Default: where Debian's package puts them.</param>
internal sealed record BenchOptions(int Rounds, string Data)
{
    /// <summary>A file with a peer's results, measured elsewhere.</summary>
    public string? Reference { get; init; }

    /// <summary>Keys that are added to each training's configuration.</summary>
    public string More { get; init; } = "";

    /// <summary>The fraction of the full sizes and durations, for a quick check.</summary>
    public double Scale { get; init; } = 1;

    /// <summary>The one part to run, of a benchmark that has several; null: all of them.</summary>
    public string? Only { get; init; }

    /// <summary>A new folder in which the console benchmark leaves its silo's data and its screenshots; null keeps nothing.</summary>
    public string? Keep { get; init; }

    /// <summary>The installation whose startup is measured; null: this checkout's Release build.</summary>
    public string? Installed { get; init; }

    /// <summary>The installation of an earlier release that startup is compared with.</summary>
    public string? Baseline { get; init; }

    /// <summary>The Python that has the peers' packages. Default: <c>OML_PYTHON</c>, or else <c>python3</c>.</summary>
    public string Python { get; init; } =
        Environment.GetEnvironmentVariable("OML_PYTHON") is { Length: > 0 } path ? path : "python3";

    /// <summary>Whether the run only checks that the benchmark works; see <see cref="SmokeTest"/>.</summary>
    public bool IsSmokeTest => Scale <= SmallestScale;

    /// <summary>Returns a size times <see cref="Scale"/>, but at least a minimum.</summary>
    public int Scaled(int full, int min = 1) => Math.Max(min, (int)(full * Scale));

    public const double SmallestScale = 0.001;

    public const int LeastRounds = 5;
    public const string DefaultData = "/usr/share/datasets/fashion-mnist";
}
