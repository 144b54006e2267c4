using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

public sealed partial class LayoutTests
{
    private const int LongestFile = 500;
    private const int FullestFolder = 40;

    private static readonly string[] RoomsWithoutSubject =
    [
        "helper",
        "helpers",
        "util",
        "utils",
        "utilities",
        "manager",
        "managers",
        "common",
        "misc",
    ];

    [Fact]
    public void No_source_file_is_longer_than_500_lines()
    {
        var tooLong = SourceTree
            .Files("*.cs")
            .Select(path =>
                (path, lines: File.ReadLines(Path.Combine(SourceTree.Root, path)).Count())
            )
            .Where(file => IsTooLong(file.lines))
            .Select(file => $"{file.path}: {file.lines} lines");
        Assert.Empty(tooLong);
    }

    [Fact]
    public void No_folder_has_a_generic_name() =>
        Assert.DoesNotContain(SourceTree.Files("*.cs"), HasRoomWithoutSubject);

    [Fact]
    public void No_folder_has_more_than_40_source_files() =>
        Assert.Empty(TooFull([.. SourceTree.Files("*.cs"), .. SourceTree.Files("*.razor")]));

    [Fact]
    public void The_folder_size_check_detects_a_violation() =>
        Assert.Equal(
            ["src/OrleansMl.Core/Work: 41 files"],
            TooFull([
                .. Enumerable.Range(0, 41).Select(i => $"src/OrleansMl.Core/Work/{i}.cs"),
                .. Enumerable.Range(0, 40).Select(i => $"src/OrleansMl.Core/Trust/{i}.cs"),
            ])
        );

    [Fact]
    public void Every_fake_of_a_service_says_which_documentation_it_follows()
    {
        // These servers run production code and are not fakes.
        string[] real =
        [
            "EpollServer.cs",
            "HostApp/Program.cs",
            "PeerSilo.cs",
            "RelayBackend.cs",
            "TestGateway.cs",
        ];
        var silent = SourceTree
            .Files("*.cs")
            .Where(path =>
                path.StartsWith("tests/", StringComparison.Ordinal)
                && !path.StartsWith("tests/OrleansMl.Benchmarks/", StringComparison.Ordinal)
                && !real.Any(name => path.EndsWith(name, StringComparison.Ordinal))
            )
            .Where(path => IsSilentFake(File.ReadAllText(Path.Combine(SourceTree.Root, path))));

        Assert.Empty(silent);
        Assert.True(IsSilentFake("var app = WebApplication.CreateBuilder().Build();"));
    }

    [Fact]
    public void Every_test_project_tests_a_project_that_exists_or_is_a_suite_of_its_own()
    {
        string[] suites =
        [
            "OrleansMl.Cases.Tests",
            "OrleansMl.Cluster.Tests",
            "OrleansMl.Install.Tests",
            "OrleansMl.Architecture.Tests",
            "OrleansMl.Benchmarks",
            "OrleansMl.DeviceDriver",
            "OrleansMl.HostApp",
            "OrleansMl.LifecycleApp",
            "OrleansMl.TestSupport",
            "OrleansMl.WarmCli",
            "released",
        ];
        var orphans = Directory
            .EnumerateDirectories(Path.Combine(SourceTree.Root, "tests"))
            .Select(path => Path.GetFileName(path)!)
            .Except(suites)
            .Where(name =>
                !Directory.Exists(
                    Path.Combine(
                        SourceTree.Root,
                        "src",
                        name.Replace(".Tests", "", StringComparison.Ordinal)
                    )
                )
            );
        Assert.Empty(orphans);
    }

    [Theory]
    [InlineData("src/OrleansMl.Core/Helpers/Text.cs", true)]
    [InlineData("src/OrleansMl.Core/Training/Utils/Text.cs", true)]
    [InlineData("src/OrleansMl.Core/Training/Text.cs", false)]
    public void The_folder_name_check_detects_a_violation(string path, bool rejected) =>
        Assert.Equal(rejected, HasRoomWithoutSubject(path));

    [Theory]
    [InlineData(500, false)]
    [InlineData(501, true)]
    public void The_file_length_check_detects_a_violation(int lines, bool rejected) =>
        Assert.Equal(rejected, IsTooLong(lines));

    private static bool IsTooLong(int lines) => lines > LongestFile;

    private static IEnumerable<string> TooFull(IEnumerable<string> paths) =>
        paths
            .GroupBy(path => path[..path.LastIndexOf('/')])
            .Where(folder => folder.Count() > FullestFolder)
            .Select(folder => $"{folder.Key}: {folder.Count()} files");

    private static bool HasRoomWithoutSubject(string path) =>
        path.Split('/')[..^1]
            .Any(folder => RoomsWithoutSubject.Contains(folder, StringComparer.OrdinalIgnoreCase));

    /// <summary>Starts a server, and has no note such as: Follows "TITLE" (https://…), or Follows docs/….</summary>
    private static bool IsSilentFake(string source) =>
        FakeServer().IsMatch(source) && !FollowedPage().IsMatch(source);

    [GeneratedRegex(@"\b(WebApplication\.Create(Slim)?Builder|new HttpListener)\(")]
    private static partial Regex FakeServer();

    [GeneratedRegex(@"///.*\bFollows\b\s*(///\s*)?(""[^""]+""\s*(///\s*)?\(https://|docs/)")]
    private static partial Regex FollowedPage();

    [Fact]
    public void The_console_takes_every_permission_beyond_reading_from_OperationAccess() =>
        Assert.DoesNotContain(SourceTree.Files("*.cs").Concat(SourceTree.Files("*.razor")), path =>
            path.StartsWith("src/OrleansMl.Console/", StringComparison.Ordinal)
            && PermissionBeyondReading()
                .IsMatch(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
        );

    [GeneratedRegex(@"\bPermission\.(Predict|Train|Operate|Administer|RunCode)\b")]
    private static partial Regex PermissionBeyondReading();

    [Fact]
    public void No_task_is_raced_against_a_delay()
    {
        // A cancelled delay wins at once, so a loop around the race spins. TimedWait throws instead.
        var racing = SourceTree
            .Files("*.cs")
            .Where(path =>
                path.StartsWith("src", StringComparison.Ordinal)
                && DelayRace().IsMatch(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
            );

        Assert.Empty(racing);
    }

    [GeneratedRegex(@"Task\.WhenAny\([^;]*Task\.Delay\(", RegexOptions.None, 5_000)]
    private static partial Regex DelayRace();
}
