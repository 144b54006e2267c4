using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Serving.Batching;

public sealed class PreprocessedBatchTests
{
    [Theory]
    [InlineData(ColumnKind.Text, 0, 50, true)]
    [InlineData(ColumnKind.Text, 300, 450, true)]
    [InlineData(ColumnKind.Text, 50, 300, false)]
    [InlineData(ColumnKind.ImageFile, 50, 300_000, true)]
    [InlineData(ColumnKind.ImageFile, 2_000_000, 2_000_000, false)]
    public void Texts_of_similar_length_and_small_images_share_a_batch(
        ColumnKind kind,
        int first,
        int second,
        bool isShared
    )
    {
        Assert.Equal(isShared, GroupOf(first).Equals(GroupOf(second)));

        BatchGroup GroupOf(int bytes) =>
            BatchGroup.Of(
                SignatureOf(kind),
                [
                    new()
                    {
                        Name = "x",
                        Datatype = "BYTES",
                        Shape = [1, 1],
                        Data = TensorValues.OfBytes([new byte[bytes]]),
                    },
                ],
                []
            );
    }

    [Fact]
    public void A_dataset_is_scored_in_parts_of_bounded_size()
    {
        string?[] files = ["20", "9", "7", null, "1", .. Enumerable.Repeat("0", 20)];
        int[] rows = [.. Enumerable.Range(0, files.Length)];
        var inputs = DatasetInputs.Of(
            SignatureOf(ColumnKind.ImageFile),
            [new DatasetColumn { Name = "x", Kind = ColumnKind.ImageFile }]
        );

        var parts = inputs
            .Split([new ColumnBatch { Texts = files }], rows, 256, new FilesNamedByMegabytes())
            .ToList();

        Assert.Equal([1, 3, 16, 5], parts.Select(part => part.Length));
        Assert.Equal(rows, parts.SelectMany(part => part));
    }

    private static ModelSignature SignatureOf(ColumnKind kind) =>
        new()
        {
            Inputs =
            [
                new()
                {
                    Name = "x",
                    Datatype = "BYTES",
                    Shape = [-1, 1],
                    Kind = kind,
                    Preprocessed = true,
                },
            ],
            Outputs = [],
            Task = "classification",
        };

    private sealed class FilesNamedByMegabytes : IImageFiles
    {
        public byte[] Read(string hash) => new byte[int.Parse(hash) << 20];
    }
}
