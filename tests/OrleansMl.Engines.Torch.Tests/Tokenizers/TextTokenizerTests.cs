using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Engines.Torch.Tests.Graphs;
using OrleansMl.Engines.Torch.Tests.Native;
using OrleansMl.Updates.Tokenizers;

namespace OrleansMl.Engines.Torch.Tests.Tokenizers;

public sealed class TextTokenizerTests
{
    private const string Bert = """
        {
          "normalizer": { "type": "BertNormalizer" },
          "pre_tokenizer": { "type": "BertPreTokenizer" },
          "post_processor": { "type": "BertProcessing", "cls": ["[CLS]", 1], "sep": ["[SEP]", 2] },
          "model": { "type": "WordPiece", "unk_token": "[UNK]", "vocab": { "[UNK]": 0, "[CLS]": 1, "[SEP]": 2, "cafe": 3, "##s": 4 } }
        }
        """;

    [Fact]
    public void Token_ids_equal_those_of_Hugging_Face_for_every_tokenizer_family()
    {
        Assert.SkipWhen(
            TestPython.FindPackages("tokenizers") is null,
            "Python's tokenizers package is not installed."
        );
        var folder = Directory.CreateTempSubdirectory("oml-tokens-").FullName;
        try
        {
            TestPython.Run([
                Path.Combine(
                    RepositoryRoot.Path,
                    "tests/OrleansMl.Engines.Torch.Tests/Tokenizers/reference_tokens.py"
                ),
                folder,
            ]);
            var texts = Read<string[]>(Path.Combine(folder, "texts.json"));
            var files = Directory.GetFiles(folder, "*.tokenizer.json");

            Assert.Equal((10_000, 9), (texts.Length, files.Length));
            Assert.All(files, file =>
            {
                var tokenizer = TextTokenizer.Parse(File.ReadAllText(file));
                var expected = Read<int[][]>(
                    file.Replace(".tokenizer.", ".ids.", StringComparison.Ordinal)
                );

                // In parallel, because concurrent requests share a model's tokenizer.
                var different = texts
                    .AsParallel()
                    .Where((text, i) => !tokenizer.Encode(text, 64).SequenceEqual(expected[i]))
                    .ToList();
                Assert.Empty(different);

                Assert.Equal(
                    Read<int[][][]>(
                        file.Replace(".tokenizer.", ".pairs.", StringComparison.Ordinal)
                    ),
                    texts
                        .Zip(texts[1..300], (first, second) =>
                            tokenizer.EncodePair(first, second, 17)
                        )
                        .Select(pair => new[] { pair.Ids, pair.TypeIds })
                );
            });
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        static T Read<T>(string path) => JsonSerializer.Deserialize<T>(File.ReadAllText(path))!;
    }

    [Fact]
    public void Token_ranges_refer_to_the_text_before_normalization()
    {
        const string Text = "😀 \u200b CAFÉS!";

        var tokens = TextTokenizer.Parse(Bert).Tokenize(Text, 16);

        Assert.Equal(
            [(1, ""), (0, "😀"), (3, "CAFÉ"), (4, "S"), (0, "!"), (2, "")],
            tokens.Select(token => (token.Id, Text[token.Start..token.End]))
        );
    }

    [Fact]
    public void A_huge_text_is_truncated_unless_its_tokens_lie_beyond_the_character_limit()
    {
        var tokenizer = TextTokenizer.Parse(Bert);
        var spaces = new string(' ', TextTokenizer.MaxCharacters);

        Assert.Equal([1, 3, 4, 2], tokenizer.Encode($"cafes{spaces}cafe", 4));
        Assert.Throws<InvalidInputException>(() => tokenizer.Encode($"{spaces}cafe", 4));
    }

    [Theory]
    [InlineData(
        "normalizer",
        """{"type":"Sequence","normalizers":[{"type":"Nmt"}]}""",
        "normalizer 'Nmt'"
    )]
    [InlineData("pre_tokenizer", """{"type":"UnicodeScripts"}""", "pre-tokenizer 'UnicodeScripts'")]
    [InlineData(
        "pre_tokenizer",
        """{"type":"Split","pattern":{"Regex":"[^a[bc]]"}}""",
        "pattern '[^a[bc]]'"
    )]
    [InlineData("post_processor", """{"type":"Custom"}""", "post-processor 'Custom'")]
    [InlineData("truncation", """{"direction":"Left"}""", "direction 'Left'")]
    [InlineData("model", """{"type":"WordLevel"}""", "model 'WordLevel'")]
    [InlineData("model", """{"type":"BPE","vocab":{},"dropout":0.1}""", "'dropout'")]
    [InlineData("model", """{"type":"BPE"}""", "'vocab' is missing")]
    public void An_unsupported_component_is_rejected_by_name(
        string key,
        string component,
        string expected
    )
    {
        var file = JsonNode.Parse(Bert)!;
        file[key] = JsonNode.Parse(component);

        var error = Assert.Throws<InvalidInputException>(() =>
            TextTokenizer.Parse(file.ToJsonString())
        );

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }
}
