using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;
using OrleansMl.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(TimeLimit))]

namespace OrleansMl.Tests;

/// <summary>
/// Fails a test that exceeds its time limit, with the stacks of all threads. The limit includes the test's setup and cleanup. A thread
/// cannot be aborted, so the process exits if the test ignores its cancellation token.
/// </summary>
public sealed class TimeLimit : INotifyTestLifecycle
{
    /// <summary>The environment variable that overrides the limit.</summary>
    public const string Variable = "OML_TEST_LIMIT_SECONDS";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(
        double.Parse(
            Environment.GetEnvironmentVariable(Variable) ?? "900",
            CultureInfo.InvariantCulture
        )
    );
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(Math.Min(60, Limit.TotalSeconds));

    private readonly ConcurrentDictionary<string, Watchdog> _running = new();

    public void OnTestStarting(IXunitTest test)
    {
        var watchdog = _running[test.UniqueID] = new Watchdog(
            test.TestDisplayName,
            TestContext.Current
        );

        // A timer would need the thread pool, which the test may have exhausted.
        new Thread(watchdog.Run) { IsBackground = true, Name = "test time limit" }.Start();
    }

    public void OnTestFinished(IXunitTest test)
    {
        if (_running.TryRemove(test.UniqueID, out var watchdog) && watchdog.Stop() is { } report)
            throw new XunitException(report);
    }

    private sealed class Watchdog(string test, ITestContext context)
    {
        private readonly TaskCompletionSource _ended = new();
        private volatile string? _report;

        public string? Stop()
        {
            _ended.SetResult();
            return _report;
        }

        public void Run()
        {
            if (_ended.Task.Wait(Limit, CancellationToken.None))
                return;

            var headline =
                $"{test} exceeded its time limit of {Limit.TotalSeconds} s ({Variable}).";
            _report = headline;
            _report = $"{headline}\n{Stacks.Capture()}";

            // Cancellation runs the test's callbacks, which may hang too.
            new Thread(context.CancelCurrentTest) { IsBackground = true }.Start();
            if (_ended.Task.Wait(Grace, CancellationToken.None))
                return;

            System.Console.Error.WriteLine(
                $"{_report}\nExiting, because {test} ignores cancellation."
            );
            using var process = Process.GetCurrentProcess();
            process.Kill();
        }
    }

    private static class Stacks
    {
        private const int SetTracer = 0x59616d61;
        private static readonly TimeSpan CaptureLimit = TimeSpan.FromMinutes(2);

        /// <summary>Returns the managed stacks of this process. The runtime's own createdump reads them, without writing a dump.</summary>
        public static string Capture()
        {
            var path = Path.Combine(Path.GetTempPath(), $"oml-stacks-{Guid.NewGuid():N}");
            try
            {
                AllowTracing(true);
                using var dump = Process.Start(
                    Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "createdump"),
                    [
                        "--crashreportonly",
                        "--name",
                        path,
                        "--logtofile",
                        $"{path}.log",
                        $"{Environment.ProcessId}",
                    ]
                );
                if (!dump.WaitForExit(CaptureLimit))
                    dump.Kill();

                return File.Exists($"{path}.crashreport.json")
                    ? Format(JsonNode.Parse(File.ReadAllText($"{path}.crashreport.json"))!)
                    : $"createdump could not read the stacks: {File.ReadAllText($"{path}.log")}";
            }
            catch (Exception error)
            {
                return $"The stacks could not be read: {error.Message}";
            }
            finally
            {
                AllowTracing(false);
                File.Delete($"{path}.crashreport.json");
                File.Delete($"{path}.log");
            }
        }

        private static string Format(JsonNode report)
        {
            var stacks = report["payload"]!["threads"]!
                .AsArray()
                .Select(thread =>
                    thread!["stack_frames"]!
                        .AsArray()
                        .Select(frame => (string?)frame!["method_name"])
                        .OfType<string>()
                )
                .Select(methods =>
                    string.Concat(
                        methods.Where(IsInformative).Select(method => $"   at {method}\n")
                    )
                )
                .Where(stack => stack.Length > 0);

            var text = new StringBuilder();
            foreach (var (stack, threads) in stacks.CountBy(stack => stack))
                text.Append(CultureInfo.InvariantCulture, $"\n{threads} thread(s):\n{stack}");
            return text.ToString();
        }

        private static bool IsInformative(string method) =>
            !method.StartsWith("Xunit.", StringComparison.Ordinal)
            && !method.StartsWith("System.Runtime.CompilerServices.", StringComparison.Ordinal);

        // With Linux's Yama module, a child process needs permission to trace its parent.
        private static void AllowTracing(bool isAllowed)
        {
            if (OperatingSystem.IsLinux())
                _ = Prctl(SetTracer, isAllowed ? -1 : 0, 0, 0, 0);
        }

#pragma warning disable SYSLIB1054 // LibraryImport would need unsafe code in every test project.
        [DllImport("libc", EntryPoint = "prctl")]
        [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
        private static extern int Prctl(
            int option,
            nint second,
            nint third,
            nint fourth,
            nint fifth
        );
#pragma warning restore SYSLIB1054
    }
}
