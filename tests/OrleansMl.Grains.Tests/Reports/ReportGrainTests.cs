using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports;
using OrleansMl.Grains.Tests.Deletion;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Tests.Reports;

public sealed class ReportGrainTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly GrainCluster _cluster = shared.Cluster;
    private readonly string _model = shared.NewName();

    private static CancellationToken Cancel => GrainCluster.Cancel;

    [Fact]
    public async Task A_version_keeps_its_latest_short_and_full_report_until_it_is_deleted()
    {
        var version = await _cluster
            .Model(_model)
            .RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
        var grain = _cluster.Grains.GetGrain<IModelReportGrain>($"{version.Id}");
        var (full, second) = (
            Report(version.Id, "full", isFull: true),
            Report(version.Id, "second")
        );

        await grain.StoreAsync(Report(version.Id, "first"), replace: true, Cancel);
        await grain.StoreAsync(full, replace: true, Cancel);
        await grain.StoreAsync(second, replace: true, Cancel);
        await grain.StoreAsync(Report(version.Id, "automatic"), replace: false, Cancel);
        await _cluster.DeactivateAsync(grain);

        Assert.Equal(
            [second.Artifact, full.Artifact],
            (await grain.ListAsync(Cancel)).Select(report => report.Artifact)
        );
        Assert.True(
            _cluster
                .References.Of($"report/{version.Id}")
                .SetEquals([second.Artifact, full.Artifact])
        );

        await _cluster.Model(_model).TrashAndPurgeAsync(1);

        await Assert.ThrowsAsync<NotFoundException>(() =>
            grain.StoreAsync(full, replace: true, Cancel)
        );
        Assert.Empty(await grain.ListAsync(Cancel));
        Assert.Empty(_cluster.References.Of($"report/{version.Id}"));
    }

    [Fact]
    public async Task The_queue_keeps_a_models_newest_versions_and_retries_a_lost_report_once()
    {
        var queue = _cluster.Grains.GetGrain<IReportQueueGrain>(_model);
        await queue.AddAsync(
            [
                new("quiet", 1),
                .. Enumerable.Range(1, 500).Select(number => new ModelVersionId("busy", number)),
            ],
            Cancel
        );
        await _cluster.DeactivateAsync(queue);

        Assert.Equal(["quiet@1", "busy@498", "busy@499", "busy@500"], await TakeAllAsync());
        await queue.CompleteAsync(new("busy", 499), Cancel);
        _cluster.Time.Advance(TimeSpan.FromMinutes(3));
        Assert.Equal(["quiet@1", "busy@498", "busy@500"], await TakeAllAsync());
        _cluster.Time.Advance(TimeSpan.FromMinutes(3));
        Assert.Empty(await TakeAllAsync());

        async Task<List<string>> TakeAllAsync()
        {
            List<string> taken = [];
            while (await queue.TakeAsync(Cancel) is { } version)
                taken.Add($"{version}");
            return taken;
        }
    }

    [Fact]
    public async Task A_failing_section_is_reported_and_keeps_the_others()
    {
        var version = await _cluster
            .Model(_model)
            .RegisterVersionAsync(TestModels.Registration("c1"), Cancel);
        IReportSection[] sections =
        [
            new FixedSection(ReportSections.Performance, fails: true),
            new FixedSection(ReportSections.Privacy, fails: false),
        ];
        var builder = new ReportBuilder(
            sections,
            loader: null!,
            scorers: [],
            _cluster.Grains,
            slots: null!,
            _cluster.Engine,
            _cluster.Metrics,
            _cluster.Time,
            NullLogger<ReportBuilder>.Instance
        );

        var report = await builder.BuildAsync(
            new ReportSubject(version, null, "no rows"),
            new ReportDocument { Model = _model },
            worker: null,
            _ => Task.CompletedTask,
            Cancel
        );

        Assert.Equal(["performance.one", "privacy.one"], report.GetMetrics().Keys);
        Assert.Equal(
            "broken",
            Assert.Single(report.Sections, section => section.Error is not null).Error
        );
        Assert.Equal(
            ["not_evaluated", "section_failed"],
            report.Findings.Select(finding => finding.Code)
        );
    }

    private static ReportSummary Report(
        ModelVersionId model,
        string content,
        bool isFull = false
    ) =>
        new()
        {
            Model = model,
            IsFull = isFull,
            Artifact = TestModels.Artifact(content),
            Metrics = new Dictionary<string, IReadOnlyDictionary<string, double>>(),
            Request = "{}",
        };

    private sealed class FixedSection(string name, bool fails) : IReportSection
    {
        public string Name => name;

        public bool NeedsRows => false;

        public void Write(ReportContext context, SectionWriter section)
        {
            section.AddMetric("one", "One", 1);
            section.AddMetric("undefined", "Undefined", double.NaN);
            if (fails)
                throw new InvalidOperationException("broken");
        }
    }
}
