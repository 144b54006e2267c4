using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>Checks that the alert rules and dashboard in <c>cluster-config/monitoring</c> query metrics that silos export.</summary>
public sealed partial class MonitoringTests
{
    private static readonly string Folder = Path.GetFullPath(
        Path.Combine(FindHere(), "..", "..", "..", "cluster-config")
    );

    // Prometheus' own, and what the rules record.
    private static readonly string[] Known = ["up", "ALERTS"];

    [Fact]
    public async Task Every_metric_that_rules_and_dashboard_name_exists()
    {
        await using var silo = await InProcessSilo.StartAsync(
            [],
            TestContext.Current.CancellationToken,
            [EchoModel.All[0]]
        );
        var page = await MetricsPage.ReadAsync(silo.Http, TestContext.Current.CancellationToken);
        var told = page.Names.ToHashSet();
        // Most failure counters appear only after their first event, so derive their names from the instruments.
        var possible = Instruments().SelectMany(Names).ToHashSet();
        Assert.Empty(
            told.Where(name => name.StartsWith("oml_", StringComparison.Ordinal)).Except(possible)
        );

        foreach (var file in new[] { "alerts.yml", "dashboard.json" })
        {
            var text = await File.ReadAllTextAsync(
                Path.Combine(Folder, "monitoring", file),
                TestContext.Current.CancellationToken
            );
            var asked = Metric().Matches(text).Select(match => match.Value).Distinct().ToList();
            Assert.NotEmpty(asked);
            Assert.Empty(asked.Except(told).Except(possible).Except(Known));
        }
    }

    [Theory]
    [InlineData("check", "config", "prometheus.yml")]
    [InlineData("test", "rules", "monitoring/alerts.test.yml")]
    public async Task Prometheus_accepts_the_files_and_the_alerts_fire_as_described(
        string command,
        string what,
        string file
    ) => await RunPromtoolAsync([command, what, Path.Combine(Folder, file)], input: "");

    [Fact]
    public async Task Prometheus_understands_every_query_of_the_dashboard()
    {
        using var dashboard = JsonDocument.Parse(
            await File.ReadAllTextAsync(
                Path.Combine(Folder, "monitoring", "dashboard.json"),
                TestContext.Current.CancellationToken
            )
        );
        var queries = dashboard
            .RootElement.GetProperty("panels")
            .EnumerateArray()
            .Where(panel => panel.TryGetProperty("targets", out _))
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!)
            // Substitute Grafana's variable.
            .Select(query => query.Replace("$__rate_interval", "5m", StringComparison.Ordinal))
            .Select((query, i) => new { record = $"query:{i}", expr = query });
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(
                file,
                JsonSerializer.Serialize(
                    new { groups = new[] { new { name = "dashboard", rules = queries } } }
                ),
                TestContext.Current.CancellationToken
            );
            await RunPromtoolAsync(["check", "rules", file], input: "");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Prometheus_reads_the_metrics_and_finds_their_names_and_helps_in_order()
    {
        await using var silo = await InProcessSilo.StartAsync(
            [],
            TestContext.Current.CancellationToken,
            [EchoModel.All[0]]
        );
        var page = await MetricsPage.ReadAsync(silo.Http, TestContext.Current.CancellationToken);

        // Ignore the frameworks' metrics.
        var ours = page.Text.Split('\n').Where(line => Ours().IsMatch(line));
        await RunPromtoolAsync(["check", "metrics"], string.Join('\n', ours) + "\n");
    }

    private static async Task RunPromtoolAsync(string[] args, string input)
    {
        Process promtool;
        try
        {
            promtool = Process.Start(
                new ProcessStartInfo("promtool", args)
                {
                    UseShellExecute = false,
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
        }
        catch (Win32Exception)
        {
            Assert.Skip("There is no promtool here (Debian package prometheus).");
            return;
        }
        using (promtool)
        {
            var errors = promtool.StandardError.ReadToEndAsync(
                TestContext.Current.CancellationToken
            );
            var output = promtool.StandardOutput.ReadToEndAsync(
                TestContext.Current.CancellationToken
            );
            await promtool.StandardInput.WriteAsync(input, TestContext.Current.CancellationToken);
            promtool.StandardInput.Close();
            await promtool.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.True(promtool.ExitCode == 0, await output + await errors);
        }
    }

    private static List<Instrument> Instruments()
    {
        var found = new List<Instrument>();
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, _) =>
            {
                lock (found)
                    found.Add(instrument);
            },
        };
        listener.Start();
        // Static instruments exist only after their class is initialized.
        foreach (
            var type in AppDomain
                .CurrentDomain.GetAssemblies()
                .Where(assembly =>
                    assembly.GetName().Name!.StartsWith("OrleansMl.", StringComparison.Ordinal)
                )
                .SelectMany(assembly => assembly.GetTypes())
                .Where(type =>
                    !type.ContainsGenericParameters
                    && type.GetFields(BindingFlags.Static | BindingFlags.NonPublic)
                        .Any(field =>
                            field.FieldType == typeof(Meter)
                            || typeof(Instrument).IsAssignableFrom(field.FieldType)
                        )
                )
        )
            RuntimeHelpers.RunClassConstructor(type.TypeHandle);
        lock (found)
            return [.. found];
    }

    // As the exporter writes them, in the form of OpenMetrics.
    private static IEnumerable<string> Names(Instrument instrument)
    {
        var unit = instrument.Unit switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            "ms" => "_milliseconds",
            _ => "",
        };
        var name = instrument.Name.Replace('.', '_').Replace('-', '_');
        if (!name.EndsWith(unit, StringComparison.Ordinal))
            name += unit;
        var kind = instrument.GetType().Name;
        if (kind.Contains("Histogram", StringComparison.Ordinal))
            return [$"{name}_bucket", $"{name}_sum", $"{name}_count"];
        return [kind.Contains("Counter", StringComparison.Ordinal) ? $"{name}_total" : name];
    }

    private static string FindHere([CallerFilePath] string file = "") =>
        Path.GetDirectoryName(file)!;

    [GeneratedRegex(@"\b(?:oml_|orleans_|dotnet_|http_|kestrel_)\w+|\bup\b(?=[{ ])|\bALERTS\b")]
    private static partial Regex Metric();

    [GeneratedRegex(@"^(?:# \w+ )?oml_")]
    private static partial Regex Ours();
}
