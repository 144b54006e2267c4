using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class ShardTests : IDisposable
{
    private readonly Import _import = new();

    private static readonly DatasetColumn[] Schema =
    [
        new() { Name = "n", Kind = ColumnKind.Integer },
        new()
        {
            Name = "d",
            Kind = ColumnKind.Date,
            Nullable = true,
        },
    ];

    public void Dispose() => _import.Dispose();

    [Fact]
    public void Dates_round_trip_and_other_programs_see_timestamps_without_a_time_zone()
    {
        var path = Write(withLines: false);
        var batch = Assert.Single(ShardReader.Read(path, Schema, 0, long.MaxValue));
        Assert.Equal([DatasetDates.Earliest, 0, 1_705_309_620_000_000], batch.Columns[1].Integers!);
        Assert.Equal([false, true, false], batch.Columns[1].Missing!);

        using var file = new ParquetSharp.ParquetFileReader(path);
        using var type = file.FileMetaData.Schema.Column(1).LogicalType;
        var timestamp = Assert.IsType<ParquetSharp.TimestampLogicalType>(type);
        Assert.False(timestamp.IsAdjustedToUtc);
        Assert.Equal(ParquetSharp.TimeUnit.Micros, timestamp.TimeUnit);
    }

    [Fact]
    public void Source_lines_and_files_are_returned_on_request_if_they_were_stored()
    {
        var path = Write(withLines: true);
        var asked = Assert.Single(ShardReader.Read(path, Schema, 1, 2, withLines: true));
        Assert.Equal([4, 9], asked.Lines!);
        Assert.Equal("häuser.csv", asked.File);
        Assert.Null(Assert.Single(ShardReader.Read(path, Schema, 0, 3)).Lines);
        Assert.Null(
            Assert.Single(ShardReader.Read(Write(withLines: false), Schema, 0, 3, true)).Lines
        );
    }

    [Fact]
    public void Integers_of_an_older_shard_are_read_as_numbers_after_their_column_was_widened()
    {
        var path = Write(withLines: false);
        var batch = Assert.Single(
            ShardReader.Read(
                path,
                [new DatasetColumn { Name = "n", Kind = ColumnKind.Number }],
                0,
                3
            )
        );
        Assert.Equal([1, 2, double.NaN], batch.Columns[0].Numbers!);
    }

    private string Write(bool withLines)
    {
        var path = _import.PathOf(Guid.NewGuid().ToString("n"));
        using var writer = new ShardWriter(path, Schema, withLines);
        writer.Write(
            new DatasetBatch(
                3,
                [0, 1, 2],
                [
                    new ColumnBatch { Integers = [1, 2, 0], Missing = [false, false, true] },
                    new ColumnBatch
                    {
                        Integers = [DatasetDates.Earliest, 0, 1_705_309_620_000_000],
                        Missing = [false, true, false],
                    },
                ]
            )
            {
                Lines = [2, 4, 9],
                File = "häuser.csv",
            }
        );
        writer.Close();
        return path;
    }
}
