using System.IO.Compression;
using System.Text;

namespace OrleansMl.Data.Tests.Datasets.Fuzzing;

/// <summary>A JSON file or a workbook of random parts, and sometimes damaged.</summary>
internal static class ForeignFuzzCase
{
    private const int MostRows = 30;
    private const string Main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main";
    private const string Relations =
        "http://schemas.openxmlformats.org/officeDocument/2006/relationships";

    private static readonly (string Name, string Content)[] Parts =
    [
        (
            "[Content_Types].xml",
            """<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.worksheet+xml"/><Override PartName="/xl/workbook.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/><Override PartName="/xl/sharedStrings.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sharedStrings+xml"/><Override PartName="/xl/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.styles+xml"/></Types>"""
        ),
        ("_rels/.rels", Related(("officeDocument", "xl/workbook.xml"))),
        (
            "xl/_rels/workbook.xml.rels",
            Related(
                ("worksheet", "sheet.xml"),
                ("sharedStrings", "sharedStrings.xml"),
                ("styles", "styles.xml")
            )
        ),
        (
            "xl/workbook.xml",
            $"<workbook xmlns=\"{Main}\" xmlns:r=\"{Relations}\"><sheets><sheet name=\"Parts\" sheetId=\"1\" r:id=\"r0\"/></sheets></workbook>"
        ),
        (
            "xl/sharedStrings.xml",
            $"<sst xmlns=\"{Main}\"><si><t>name</t></si><si><r><t>a</t></r><r><t xml:space=\"preserve\"> b,\"</t></r><rPh><t>c</t></rPh></si><si><t>_x000D_\n</t></si></sst>"
        ),
        (
            "xl/styles.xml",
            $"<styleSheet xmlns=\"{Main}\"><cellXfs><xf numFmtId=\"0\"/><xf numFmtId=\"14\"/><xf numFmtId=\"20\"/><xf numFmtId=\"46\"/></cellXfs></styleSheet>"
        ),
    ];

    private static readonly string[] Cells =
    [
        "><v>1</v>",
        "><v>-1.125E-300</v>",
        " s=\"1\"><v>45296.5</v>",
        " s=\"1\"><v>-7</v>",
        " s=\"1\"><v>1E300</v>",
        " s=\"2\"><v>0.99999999999</v>",
        " s=\"3\"><v>2958465.99999999999</v>",
        " s=\"99\"><v>NaN</v>",
        " t=\"s\"><v>0</v>",
        " t=\"s\"><v>1</v>",
        " t=\"s\"><v>2</v>",
        " t=\"b\"><v>1</v>",
        " t=\"e\"><v>#DIV/0!</v>",
        " t=\"str\"><f>A1</f><v></v>",
        " t=\"d\"><v>2024-01-15T10:00:00</v>",
        " t=\"inlineStr\"><is><t>x\ny</t></is>",
        ">",
    ];

    private static readonly string[] Values =
    [
        "1",
        "-3.5",
        "4.125",
        "1e999",
        "98765432109876543210",
        "NaN",
        "null",
        "true",
        "\"\"",
        "\"NA\"",
        "\"a, \\\"b\\\" \\n\\u0000\"",
        "\"2024-01-15\"",
        "\"é😀\"",
        "[1, [2]]",
        "{\"a\": {}}",
    ];

    /// <summary>Generates a random file.</summary>
    public static byte[] Write(Random random) =>
        random.Next(2) == 0 ? WriteWorkbook(random) : Damage(random, Json(random));

    private static byte[] WriteWorkbook(Random random)
    {
        using var content = new MemoryStream();
        using (var archive = new ZipArchive(content, ZipArchiveMode.Create, leaveOpen: true))
            foreach (var (name, text) in Parts.Append(("xl/sheet.xml", Sheet(random))))
            {
                if (random.Next(200) == 0)
                    continue;
                using var part = archive.CreateEntry(name, CompressionLevel.Fastest).Open();
                part.Write(Damage(random, text));
            }
        return content.ToArray();
    }

    private static string Sheet(Random random)
    {
        var text = new StringBuilder($"<worksheet xmlns=\"{Main}\"><sheetData>");
        var width = random.Next(1, 6);
        var columns = Enumerable.Range(0, width).Select(_ => Pick(random, Cells)).ToArray();
        var row = 0;
        for (var rows = random.Next(MostRows); rows > 0; rows--)
        {
            row += random.Next(10) == 0 ? random.Next(5) : 1;
            text.Append($"<row r=\"{row}\">");
            for (var c = 0; c < width; c++)
                text.Append(
                    $"<c r=\"{(char)('A' + c)}{row}\"{(random.Next(12) == 0 ? Pick(random, Cells) : columns[c])}</c>"
                );
            text.Append("</row>");
        }
        return text.Append(
                "</sheetData><mergeCells><mergeCell ref=\"A2:A5\"/></mergeCells></worksheet>"
            )
            .ToString();
    }

    private static string Json(Random random)
    {
        var isList = random.Next(2) == 0;
        var text = new StringBuilder(isList ? "[" : "");
        var columns = Enumerable.Range(0, random.Next(1, 6)).Select(_ => Pick(random, Values));
        string[] kept = [.. columns];
        for (var rows = random.Next(1, MostRows); rows > 0; rows--)
        {
            text.Append('{')
                .AppendJoin(
                    ", ",
                    kept.Select(
                        (v, i) =>
                            $"\"name{i}\": {(random.Next(12) == 0 ? Pick(random, Values) : v)}"
                    )
                )
                .Append('}')
                .Append(isList ? "," : "\n");
        }
        return text.Append(isList ? "]" : "").ToString();
    }

    private static byte[] Damage(Random random, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        for (var damage = random.Next(12) == 0 ? random.Next(4) : 0; damage > 0; damage--)
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        return random.Next(60) == 0 ? bytes[..random.Next(bytes.Length + 1)] : bytes;
    }

    private static string Related(params (string Type, string Target)[] parts) =>
        $"<Relationships xmlns=\"http://schemas.openxmlformats.org/package/2006/relationships\">{string.Concat(parts.Select((p, i) => $"<Relationship Id=\"r{i}\" Type=\"{Relations}/{p.Type}\" Target=\"{p.Target}\"/>"))}</Relationships>";

    private static T Pick<T>(Random random, T[] values) => values[random.Next(values.Length)];
}
