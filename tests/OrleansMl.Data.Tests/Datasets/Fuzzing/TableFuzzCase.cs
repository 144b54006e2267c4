using System.Text;

namespace OrleansMl.Data.Tests.Datasets.Fuzzing;

/// <summary>One text file of random parts, and sometimes damaged.</summary>
internal static class TableFuzzCase
{
    private const int MostRows = 60;

    private static readonly string[] Cells =
    [
        "",
        " ",
        "1",
        "-3.5",
        "1.250",
        "1,250",
        "1.250,5",
        "1e999",
        "-inf",
        "NaN",
        "NA",
        "007",
        "98765432109876543210",
        "+",
        "$",
        "$5",
        "5 %",
        "12 €",
        "1'250",
        "yes",
        "No",
        "true",
        "3/4/2025",
        "31.12.1999",
        "2024-02-30",
        "Jan 5, 2024 25:61",
        "January",
        "a b",
        "é\u00A0ü",
        "😀",
        "\"",
        "\"\"",
        "\"a\"",
        "\"a",
        "\"a\"b",
        "\"x\ny\"",
        "#",
        "sep=",
        "column_1",
        "=1+1",
        "\uFEFF",
        "\0",
    ];

    private static readonly string[] Separators = [",", ";", "\t", "|", " ", "  ", ":", ""];

    private static readonly string[] Ends = ["\n", "\r\n", "\r", "\n\n", "\n,,\n"];

    private static readonly Encoding[] Encodings =
    [
        Encoding.UTF8,
        Encoding.Unicode,
        Encoding.BigEndianUnicode,
        Encoding.Latin1,
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: true),
        Encoding.UTF32,
    ];

    /// <summary>Generates a random file.</summary>
    public static byte[] Write(Random random)
    {
        var separator = Pick(random, Separators);
        var end = Pick(random, Ends);
        var width = random.Next(1, 8);
        // Mostly columns of one kind of cell, so that much is read.
        var columns = Enumerable.Range(0, width).Select(_ => Pick(random, Cells)).ToArray();
        var text = new StringBuilder();
        if (random.Next(4) > 0)
            text.AppendJoin(separator, columns.Select((_, i) => $"name{i}")).Append(end);
        for (var row = random.Next(MostRows); row > 0; row--)
        {
            var cells = columns
                .Select(c => random.Next(12) == 0 ? Pick(random, Cells) : c)
                .ToList();
            if (random.Next(30) == 0)
                cells.Add(Pick(random, Cells));
            text.AppendJoin(random.Next(40) == 0 ? Pick(random, Separators) : separator, cells);
            text.Append(random.Next(40) == 0 ? Pick(random, Ends) : end);
        }
        if (random.Next(50) == 0)
            text.Append(
                Pick(random, Cells)[..0]
                    .PadLeft(
                        random.Next(100_000),
                        Pick(random, ["x", "\"", ",", "1", " ", "\n"])[0]
                    )
            );
        var encoding = Pick(random, Encodings);
        var bytes = encoding.GetBytes(text.ToString());
        if (random.Next(2) == 0)
            bytes = [.. encoding.GetPreamble(), .. bytes];
        for (
            var damage = random.Next(3) == 0 ? random.Next(6) : 0;
            damage > 0 && bytes.Length > 0;
            damage--
        )
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        return random.Next(10) == 0 ? bytes[..random.Next(bytes.Length + 1)] : bytes;
    }

    private static T Pick<T>(Random random, T[] values) => values[random.Next(values.Length)];
}
