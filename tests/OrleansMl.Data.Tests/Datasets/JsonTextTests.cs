using OrleansMl.Contracts;
using OrleansMl.Data.Datasets.Json;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class JsonTextTests
{
    [Fact]
    public void Objects_of_an_array_become_rows_with_their_line_numbers_in_any_key_order() =>
        Assert.Equal(
            "\n4.1250,\"a \"\"b\"\"\",true\n\n,,false\n5e3,\"00123\",\n",
            Text(
                """
                [
                  {"h": 4.125, "kind": "a \"b\"", "ok": true,
                   "tags": ["x"]},
                  {"ok": false, "kind": null}, {"kind": "00123", "h": 5e3, "tags": []}
                ]
                """
            )
        );

    [Fact]
    public void One_object_per_line_is_one_row() =>
        Assert.Equal("1\n\n2\n", Text("{\"a\":1}\r\n\r\n{\"a\":2}\r\n"));

    [Fact]
    public void Pythons_NaN_literal_is_a_missing_value_except_inside_a_string() =>
        Assert.Equal(
            ",\"NaN \"\"N\"\"\"\n1,\" x \"\n",
            Text("[{\"a\": NaN, \"b\": \"NaN \\\"N\\\"\"}, {\"a\": 1, \"b\": \" x \"},]")
        );

    [Fact]
    public void Objects_longer_than_a_buffer_are_read_intact()
    {
        var word = new string('ü', 300_000);
        Assert.Equal(
            $"\"{word}\"\n\"{word}\"\n",
            Text($"[{{\"a\":\"{word}\"}},{{\"a\":\"{word}\"}}]")
        );
    }

    [Theory]
    [InlineData("[{\"a\":1},\n{\"a\" 1}]", "t.json, line 2: invalid JSON")]
    [InlineData("[{\"a\":1},\n{\"a\":", "t.json, line 2: invalid JSON")]
    [InlineData(
        "[[1,2]]",
        "t.json, line 1: expected an array of objects or one object per line, got an array of arrays"
    )]
    [InlineData(
        "{\"a\":{\"0\":1}}",
        "t.json: every field of the JSON records is a nested array or object"
    )]
    public void Input_that_is_not_an_array_of_objects_is_rejected_with_its_line(
        string json,
        string message
    ) => Assert.StartsWith(message, Assert.Throws<InvalidInputException>(() => Text(json)).Message);

    private static string Text(string json)
    {
        JsonRecords Records() => new(new StringReader(json), "t.json", 1 << 22);
        using var text = new JsonTable(Records, "t.json", new DataOptions()).Read();
        return text.ReadToEnd();
    }
}
