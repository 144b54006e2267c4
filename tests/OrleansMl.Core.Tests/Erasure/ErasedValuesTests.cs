using System.Text;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure;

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
    [InlineData("42", "aged 42", "aged 42")]
    [InlineData("validation", "the validation split", "the validation split")]
    public void Only_whole_distinctive_values_are_redacted(
        string value,
        string text,
        string expected
    ) => Assert.Equal(expected, Erase(value).Redact(text));

    [Theory]
    [InlineData("J\u000bMüller-007J", true)]
    [InlineData("\u000b\0\0\0Müller-007x", true)]
    [InlineData(@"\\u0027M\\u00FCller-007\\u0027", true)]
    [InlineData("Müller-0071", false)]
    [InlineData("xMüller-007", false)]
    public void A_file_gives_the_same_result_wherever_its_chunks_end(string text, bool expected)
    {
        var values = Erase("Müller-007");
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

    [Fact]
    public void The_stored_hash_is_the_standard_HMAC() =>
        Assert.Equal(
            "e62024245cd50e71bbc7cc62d3d058e2",
            new ValueHasher(new byte[32]).Hash(" C10041 ", ErasureMatch.Auto).Hash
        );

    private static ErasedValues Erase(string value) =>
        new([
            new ErasureRecord
            {
                Id = "test",
                Columns = ["customer"],
                Key = new string('0', 64),
                Hashes = [new ValueHasher(new byte[32]).Hash(value, ErasureMatch.Auto)],
            },
        ]);
}
