using System.Text;
using Google.Protobuf;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Tests.Erasure;

public sealed class ErasedValuesTests
{
    [Theory]
    [InlineData(
        "C10041",
        "see C10041.jpg, not C100412 or c10041",
        "see ERASED.jpg, not C100412 or c10041"
    )]
    [InlineData(
        "ann@example.com",
        "<Ann@Example.com>, jo.ann@example.com",
        "<ERASED>, jo.ann@example.com"
    )]
    [InlineData("cust-411", "cust-411-2 für cust-411.", "cust-411-2 für ERASED.")]
    [InlineData(
        "123456789012",
        "0.123456789012\t1234567890120 123456789012",
        "0.123456789012\t1234567890120 ERASED"
    )]
    [InlineData("C234567890", "12\nC2345678901", "12\nC2345678901")]
    [InlineData(
        "info@example.com",
        "d'info@example.com caféinfo@example.com яinfo@example.com e\u0301info@example.com _info@example.com",
        "d'info@example.com caféinfo@example.com яinfo@example.com e\u0301info@example.com _info@example.com"
    )]
    [InlineData(
        "info@example.com",
        "N'info@example.com' info@example.com's «info@example.com» 请联系info@example.com谢谢 info@example.com_2.png",
        "N'ERASED' ERASED's «ERASED» 请联系ERASED谢谢 ERASED_2.png"
    )]
    [InlineData(
        "élève7@example.com",
        "ÉLÈVE7@example.com, E\u0301le\u0300ve7@example.com, ?to=%C3%89l%C3%A8ve7%40example.com",
        "ERASED, ERASED, ?to=ERASED"
    )]
    [InlineData(
        "ann@example.com",
        "q=to%20Ann%40example.com&cc=jo%2Bann%40example.com,caf%C3%A9ann%40example.com",
        "q=to%20ERASED&cc=jo%2Bann%40example.com,caf%C3%A9ann%40example.com"
    )]
    [InlineData(
        "3f2b8c1e-9d4a-4b6f-8a7c-1e2d3c4b5a69",
        "{3F2B8C1E-9D4A-4B6F-8A7C-1E2D3C4B5A69}",
        "{ERASED}"
    )]
    [InlineData(
        "+447700900123",
        "+447700900123, 447700900123.0 or 447700900123.05",
        "ERASED, ERASED or 447700900123.05"
    )]
    [InlineData("a@b.co", "?to=a%40b.co", "?to=ERASED")]
    [InlineData("42", "aged 42", "aged 42")]
    [InlineData("validation", "the validation split", "the validation split")]
    public void Only_whole_distinctive_values_are_redacted(
        string value,
        string text,
        string expected
    ) => Assert.Equal(expected, Erase(value).Everywhere.Redact(text));

    [Theory]
    [InlineData("J\u000bMüller-007J", true)]
    [InlineData("\u000b\0\0\0Müller-007x", true)]
    [InlineData(@"\\u0027M\\u00FCller-007\\u0027", true)]
    [InlineData("Müller-0071", false)]
    [InlineData("xMüller-007", false)]
    public void A_file_gives_the_same_result_wherever_its_chunks_end(string text, bool expected)
    {
        var values = Erase("Müller-007").Everywhere;
        foreach (var offset in Enumerable.Range(65_490, 50).Concat(Enumerable.Range(63_470, 25)))
        {
            using var file = new MemoryStream([
                .. new byte[offset],
                .. Encoding.UTF8.GetBytes(text),
                .. new byte[3_000],
            ]);
            Assert.Equal(expected, values.OccursIn(file, TestContext.Current.CancellationToken));
        }
    }

    [Theory]
    [InlineData("""{"order":{"Customer":42.0}}""", true)]
    [InlineData("""{"inputs":[{"name":"customer","data":[7,42]}]}""", true)]
    [InlineData("""{"customer":421,"age":42}""", false)]
    public void A_short_value_is_matched_only_in_its_field(string json, bool expected) =>
        Assert.Equal(
            expected,
            JsonEraser.Concerns(
                Erase("42"),
                new EventMessage { Id = "42", Data = Encoding.UTF8.GetBytes(json) }
            )
        );

    [Theory]
    [InlineData("C-204817", "customer", ErasureMatch.Auto, true)]
    [InlineData("C-204817", "Cus_tomer", ErasureMatch.Auto, true)]
    [InlineData("C-204817", "sku", ErasureMatch.Auto, false)]
    [InlineData("447700900123", "barcode", ErasureMatch.Auto, false)]
    [InlineData("@shop4711", "brand", ErasureMatch.Auto, false)]
    [InlineData("C-204817", "sku", ErasureMatch.Everywhere, true)]
    [InlineData("ann@example.com", "contact", ErasureMatch.Auto, true)]
    public void Only_an_address_is_erased_outside_its_columns_unless_the_request_says_so(
        string value,
        string column,
        ErasureMatch match,
        bool expected
    )
    {
        var subject = ErasureSubject.Of(new() { Values = [value], Match = match }, new TextOnly());
        var values = Create(subject[0].Hash(Hasher));

        Assert.Equal(expected, values.Identifies(value, column, [column]));
        Assert.True(values.Everywhere.Identifies(value, column, [column]));
    }

    [Theory]
    [InlineData("68213", "68213.0", true)]
    [InlineData("68213.0", "68,213", true)]
    [InlineData("1.234.567", "1 234 567", true)]
    [InlineData("100000", "1e+05", true)]
    [InlineData("447700900123", "+44 7700 900123", true)]
    [InlineData("cafe\u0301", "café", true)]
    [InlineData("한글", "\u1112\u1161\u11AB\u1100\u1173\u11AF", true)]
    [InlineData("４２", "42", true)]
    [InlineData("help@example.com", "Support <Help@example.com>", true)]
    [InlineData("help@example.com", "Shelp <d'help@example.com>", false)]
    [InlineData("7", "007", false)]
    [InlineData("007", "7", false)]
    [InlineData("68", "68.000", false)]
    [InlineData("68213", "68213.5", false)]
    [InlineData("68213", "68.213", false)]
    [InlineData("12000", "12e3", false)]
    public void A_text_cell_matches_in_any_spelling_of_the_same_identifier(
        string value,
        string cell,
        bool expected
    ) => Assert.Equal(expected, Erase(value).Identifies(cell, "customer", ["customer"]));

    [Theory]
    [InlineData("68214", "68214.0")]
    [InlineData("1234567", "1,234,567")]
    [InlineData("447700900123", "+447700900123")]
    [InlineData("café", "cafe\u0301")]
    public void A_pseudonym_of_a_value_as_it_was_written_is_matched(string value, string written)
    {
        using var pseudonyms = new Pseudonymizer("key"u8.ToArray());

        var values = Create(Subject(value).HashPseudonyms(Hasher, pseudonyms, inAllFormats: true));

        Assert.True(values.Identifies(pseudonyms.Replace(written), "customer", []));
    }

    [Fact]
    public void The_record_of_an_earlier_release_still_matches_its_address() =>
        Assert.True(
            Create([Hasher.Hash("Élève7@example.com", ErasureMatch.Auto)])
                .OccursIn("to Élève7@EXAMPLE.com")
        );

    [Fact]
    public void Only_the_numeric_tensors_of_a_model_file_are_skipped()
    {
        byte[] weights = [.. Enumerable.Repeat((byte)'w', 4_096)];
        var graph = new GraphProto();
        foreach (var (type, fill) in new[] { (DataType.Uint8, 'u'), (DataType.Float, 'w') })
            graph.Initializer.Add(
                new TensorProto
                {
                    DataType = (int)type,
                    RawData = ByteString.CopyFromUtf8(new string(fill, weights.Length)),
                }
            );
        var onnx = new ModelProto { IrVersion = 9, Graph = graph }.ToByteArray();
        var header =
            """{"__metadata__":{"a":"b"},"w":{"dtype":"BF16","data_offsets":[0,4096]}}"""u8;
        byte[] safetensors = [.. BitConverter.GetBytes((long)header.Length), .. header, .. weights];

        foreach (var file in new[] { onnx, safetensors })
        {
            var (start, end) = Assert.Single(WeightRanges.Find(new MemoryStream(file)));
            Assert.Equal(weights, file[(int)start..(int)end]);
            Assert.Empty(WeightRanges.Find(new MemoryStream(file[..^10])));
        }
    }

    [Fact]
    public void The_stored_hash_is_the_standard_HMAC() =>
        Assert.Equal(
            "e62024245cd50e71bbc7cc62d3d058e2",
            new ValueHasher(new byte[32]).Hash(" C10041 ", ErasureMatch.Auto).Hash
        );

    private static ValueHasher Hasher => new(new byte[32]);

    private static ErasureSubject Subject(string value) =>
        ErasureSubject.Of(new() { Values = [value] }, new TextOnly())[0];

    private static ErasedValues Erase(string value) => Create(Subject(value).Hash(Hasher));

    private static ErasedValues Create(IEnumerable<ValueHash> hashes) =>
        new([
            new ErasureRecord
            {
                Id = "test",
                Columns = ["customer"],
                Key = new string('0', 64),
                Hashes = [.. hashes],
            },
        ]);

    private sealed class TextOnly : ICellParser
    {
        public IReadOnlyList<TypedValue> Parse(string cell) => [];
    }
}
