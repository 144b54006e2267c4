using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tests.Monitoring;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Reports;

namespace OrleansMl.Core.Tests.Reports;

public sealed class DerivedDatasetTests
{
    private static readonly DatasetManifest[] Datasets =
    [
        Dataset("mail@1", null),
        Dataset("mail@2", null),
        Dataset("lookup@1", null),
        Dataset("mail-clean@1", new() { Hash = "", ScreenedFrom = Id("mail@1") }),
        Dataset(
            "mail-labeled@1",
            new()
            {
                Hash = "",
                LabelingInputs =
                [
                    LineageNodeIds.OfLabeling("spam@1"),
                    LineageNodeIds.Of(Id("mail-clean@1")),
                    LineageNodeIds.Of(Id("lookup@1")),
                ],
            }
        ),
    ];

    [Theory]
    [InlineData("mail-labeled@1", "mail@1", null, "test", true)]
    [InlineData("mail-clean@1", "mail@1", "all", "all", false)]
    [InlineData("mail@1", "mail-clean@1", null, "test", true)]
    [InlineData("mail-labeled@1", "mail@2", null, "test", null)]
    [InlineData("mail-labeled@1", "lookup@1", null, "all", null)]
    public async Task A_report_knows_the_training_rows_of_a_labeled_or_cleaned_copy(
        string trained,
        string evaluated,
        string? requested,
        string split,
        bool? isHeldOut
    )
    {
        var version = WatchWorld.Version with
        {
            Lineage = new ModelLineage { Dataset = Id(trained), Config = "name: spam" },
        };

        var originals = await OriginalDatasets.FindAsync(version, Id(evaluated), id =>
            Task.FromResult<DatasetManifest?>(Find(id))
        );
        var selection = RowSelection.Of(version, Find(Id(evaluated)), requested, originals);

        Assert.Equal(split, selection.Split);
        Assert.Equal(isHeldOut, selection.IsHeldOut);
    }

    private static DatasetVersionId Id(string text) =>
        DatasetVersionId.Parse(text, System.Globalization.CultureInfo.InvariantCulture);

    private static DatasetManifest Find(DatasetVersionId id) =>
        Datasets.Single(dataset => dataset.Id == id);

    private static DatasetManifest Dataset(string id, DatasetOrigin? origin) =>
        WatchWorld.People with
        {
            Id = Id(id),
            Origin = origin,
            Splits = new SplitPolicy(),
            Statistics = [Split("train"), Split("test")],
        };

    private static SplitStatistics Split(string name) =>
        new()
        {
            Split = name,
            Rows = 100,
            Columns = [],
        };
}
