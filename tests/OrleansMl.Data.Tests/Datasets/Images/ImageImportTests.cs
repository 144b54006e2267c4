using System.IO.Compression;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Data.Tests.Datasets.Images;

public sealed class ImageImportTests : IDisposable
{
    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    // An archive is written as NAME:FILES, and a row as its label and the number of its split.
    [Theory]
    [InlineData("z:a/b/cat/1.png a/b/dog/1.PNG __MACOSX/a/._1.png", "cat 0, dog 0")]
    [InlineData("z:w/test/1.png w/Train/cat/1.png w/val/dog/1.png", "cat 0, dog 1,  2")]
    [InlineData("z:seg_train/seg_train/cat/1.png seg_test/seg_test/cat/1.png", "cat 0, cat 2")]
    [InlineData("z:bus/1.png test/1.png train/1.png", "bus 0, test 0, train 0")]
    [InlineData(@"z:0\1.png 1\1.png 2\1.png", "0 0, 1 0, 2 0")]
    [InlineData("z:cat/1.png cat/old/1.png", "cat 0, cat 0")]
    [InlineData("z:1.png 2", "0, 0")]
    [InlineData("cat:1.png|dog.zip:1.png", "cat 0, dog 0")]
    [InlineData("test:dog/1.png|train:cat/1.png", "cat 0, dog 2")]
    [InlineData("z:train/cafe\u0301/1.png test/caf\u00E9/1.png", "caf\u00E9 0, caf\u00E9 2")]
    [InlineData("cafe\u0301:1.png|tea:1.png", "caf\u00E9 0, tea 0")]
    [InlineData("z:train/cat/1.png val/images/1.png test/test/1.png", "cat 0,  1,  2")]
    [InlineData("z:train/unknown/1.png test/unknown/1.png", "unknown 0, unknown 2")]
    public async Task Folders_name_the_classes_and_splits(string archives, string rows)
    {
        var seed = 0;
        var files = archives
            .Split('|')
            .Select(text => text.Split(':'))
            .Select(parts =>
                Zip(parts[0], parts[1].Split(' ').Select(name => (name, Png(seed++))))
            );

        var result = await _import.RunAsync(
            Request([.. files]) with
            {
                Splits = new() { Validation = 0, Test = 0 },
            }
        );

        Assert.Equal(
            rows,
            string.Join(", ", _import.Rows(result).Select(row => string.Join(' ', row.Skip(1))))
        );
    }

    [Fact]
    public async Task A_class_without_training_images_gets_a_warning()
    {
        var result = await _import.RunAsync(
            Zip("z", [.. Photos("train/cat", 0, 4), .. Photos("test/batch1", 4, 1)])
        );

        Assert.Contains(
            "warning: 1 class has no training images: 'batch1'",
            result.Reading.Select(note => note.Split(';')[0])
        );
    }

    [Fact]
    public async Task An_append_keeps_the_decomposed_classes_of_an_earlier_release()
    {
        var parent = Import.Commit(await _import.RunAsync(Zip("a", Photos("tea", 0, 1))));
        parent = parent with
        {
            Statistics =
            [
                .. parent.Statistics.Select(split =>
                    split with
                    {
                        Columns = [.. split.Columns.Select(Rename)],
                    }
                ),
            ],
        };

        var result = await _import.RunAsync(
            Request(Zip("b", Photos("caf\u00E9", 1, 1))) with
            {
                AppendTo = parent,
            }
        );

        Assert.Equal("cafe\u0301", Assert.Single(_import.Rows(result))[1]);

        static ColumnStatistics Rename(ColumnStatistics column) =>
            column with
            {
                Values = [.. column.Values.Select(value => value with { Value = "cafe\u0301" })],
            };
    }

    [Theory]
    [InlineData("e\u0301te\u0301.png", "e\u0301te\u0301.png")]
    [InlineData("e\u0301te\u0301.png", "\u00E9t\u00E9.png")]
    [InlineData("9.41\u202FAM.png", "9.41\u202FAM.png")]
    public async Task A_table_finds_files_whose_names_it_normalizes(string file, string cell)
    {
        var table = Encoding.UTF8.GetBytes($"file_name,label\n{cell},warm\n");

        var result = await _import.RunAsync(Zip("z", (file, Png(0)), ("metadata.csv", table)));

        Assert.NotNull(Assert.Single(_import.Rows(result))[0]);
    }

    [Fact]
    public async Task Duplicates_are_stored_once_and_keep_their_split_across_appends()
    {
        var random = new SplitPolicy { Kind = SplitKind.Random, Test = 0.4 };
        var first = await _import.RunAsync(
            Request(Zip("a", [.. Photos("cat", 0, 30), .. Photos("dog", 0, 30)])) with
            {
                Splits = random,
            }
        );
        var second = await _import.RunAsync(
            Request(Zip("b", Photos("test/fox", 0, 31))) with
            {
                Splits = random,
                AppendTo = Import.Commit(first),
            }
        );

        var splits = _import
            .Rows(first)
            .Concat(_import.Rows(second))
            .ToLookup(row => row[0], row => row[^1]);
        Assert.All(splits, image => Assert.Single(image.Distinct()));
        Assert.Equal(
            Photos("", 0, 31).Sum(photo => photo.Content.Length),
            second.ImagePacks!.Sum(pack => pack.Bytes)
        );
        Assert.Contains(
            "30 images are also in another class: 'dog/000.png' = 'cat/000.png'",
            string.Concat(first.Reading)
        );
        Assert.Contains("moved from the given split", string.Concat(second.Reading));
    }

    [Fact]
    public async Task A_changed_folder_shares_most_packs_and_a_reader_fetches_only_what_it_needs()
    {
        _import.Options.MaxBytesPerShard = 20 * Png(0).Length;
        var first = await _import.RunAsync(Zip("a", Photos("cat", 0, 200)));
        var second = await _import.RunAsync(Zip("b", Photos("cat", 1, 199)));
        Assert.InRange(
            second.ImagePacks!.Except(first.ImagePacks!).Count(),
            0,
            first.ImagePacks!.Count / 4
        );

        var hash = (string)_import.Rows(first)[150][0]!;
        using var images = await DatasetImages.OpenAsync(
            _import.Artifacts,
            Import.Commit(first),
            [hash],
            TestContext.Current.CancellationToken
        );
        Assert.Single(images.Packs);
        Assert.Equal(Png(150), images.Read(hash));
        Assert.Equal("cat/150.png", images.NameOf(hash));
    }

    [Fact]
    public async Task Every_bad_file_is_named_and_can_be_skipped()
    {
        _import.Options.MaxBytesPerValue = 1_000;
        var request = Request(
            Zip(
                "z",
                ("a/good.png", Png(0)),
                ("a/cut.png", Png(1)[..100]),
                ("a/empty.jpg", []),
                ("a/large.png", new byte[1_001]),
                ("a/phone.jpg", [0, 0, 0, 24, .. "ftypheic"u8])
            )
        );

        var error = await _import.RefusalAsync(request);
        var result = await _import.RunAsync(request with { SkipBadImages = true });

        Assert.Single(_import.Rows(result));
        foreach (var text in new[] { error, result.Reading[^1] })
            Assert.Matches(
                "cut.png' is a truncated.*empty.jpg' is empty.*large.png' has 1,001 bytes.*phone.jpg' is in the HEIC format",
                text
            );
    }

    [Fact]
    public async Task Archives_that_are_too_large_or_ambiguous_are_rejected()
    {
        _import.Options.MaxArchiveFiles = 2;
        Assert.Contains(
            "MaxArchiveFiles",
            await _import.RefusalAsync(Zip("a", Photos("cat", 0, 3)))
        );
        Assert.Contains(
            "MaxArchiveExpansion",
            await _import.RefusalAsync(Zip("b", ("1.png", new byte[65 << 20])))
        );
        Assert.Contains("got only 't.txt'", await _import.RefusalAsync(Zip("c", ("t.txt", [65]))));
        Assert.Contains(
            "also images in 'extra'",
            await _import.RefusalAsync(
                Zip("d", ("train/cat/1.png", Png(0)), ("extra/1.png", Png(1)))
            )
        );
    }

    [Fact]
    public async Task Metadata_files_define_the_rows_even_if_they_are_read_twice()
    {
        _import.Options.InferenceRows = _import.Options.MaxRowsPerBatch = 2;
        var train = Encoding.UTF8.GetBytes(
            "file_name,age\n000.png,1\n001.png,2\n002.png,3\n003.png,4.5\n"
        );
        var test = Encoding.UTF8.GetBytes("file_name,age\n000.png,5\n");

        var result = await _import.RunAsync(
            Zip(
                "z",
                [
                    .. Photos("train", 0, 4),
                    ("train/metadata.csv", train),
                    ("test/000.png", Png(9)),
                    ("test/metadata.csv", test),
                ]
            )
        );

        var rows = _import.Rows(result);
        using var images = await DatasetImages.OpenAsync(
            _import.Artifacts,
            Import.Commit(result),
            TestContext.Current.CancellationToken
        );
        Assert.Equal(["image", "age"], result.Schema.Select(column => column.Name));
        Assert.Equal(
            [Png(0), Png(1), Png(2), Png(3), Png(9)],
            rows.Select(row => images.Read((string)row[0]!))
        );
        Assert.Equal(5.0, Assert.Single(rows, row => row[^1] is DatasetSplits.Test)[1]);
    }

    private static DatasetImportRequest Request(params DatasetSourceFile[] files) =>
        new() { Name = "d", Files = files };

    private static IEnumerable<(string Name, byte[] Content)> Photos(
        string folder,
        int first,
        int count
    ) => Enumerable.Range(first, count).Select(seed => ($"{folder}/{seed:000}.png", Png(seed)));

    private static byte[] Png(int seed)
    {
        var pixels = new byte[8 * 8 * 3];
        new Random(seed).NextBytes(pixels);
        return PngEncoder.Encode(pixels, 8, 8, 3);
    }

    private DatasetSourceFile Zip(
        string name,
        params IEnumerable<(string Name, byte[] Content)> files
    )
    {
        using var archive = ZipFile.Open(_import.PathOf(name), ZipArchiveMode.Create);
        foreach (var (path, content) in files)
        {
            using var entry = archive.CreateEntry(path).Open();
            entry.Write(content);
        }
        return new DatasetSourceFile(name, _import.PathOf(name));
    }
}
