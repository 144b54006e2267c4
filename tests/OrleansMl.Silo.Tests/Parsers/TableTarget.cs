using System.Text;
using OrleansMl.Core.Datasets;
using OrleansMl.Silo.Tests.Serving.Fuzzing;

namespace OrleansMl.Silo.Tests.Parsers;

/// <summary>A text format of datasets, whose name is also the extension of its files.</summary>
internal sealed class TableTarget(string name, Grammar rules, ITableReader reader) : ParserTarget
{
    public static Grammar SvmLight { get; } =
        new(
            maxDepth: 8,
            maxLength: 3_000_000,
            ('S', "1 qid:1 1:0.5¶⟦§L§Z⟧«§L§Z»¦«# c¶»0 2:0.25§Z⟦§L§Z⟧§L"),
            ('L', "§V 1:§V 3:§V¦§V qid:§Q §F¦§V §F §F¦§V §F # §Q¦§V\t§F¦§V¦¦# §Q¦§V« §F»"),
            ('F', "2:§V¦0:§V¦4:§V¦5:§V¦7:NULL¦9:nan¦12:§V¦§I:§V"),
            ('I', "6¦8¦10¦11¦30¦«1»¦§J"),
            ('J', "13¦14¦15¦2000¦2001¦-1¦¦1:1¦4294967296¦٣"),
            ('V', "1¦0¦-1¦+1¦0.5¦1e-3¦.5¦2.¦«12»¦§X"),
            ('X', "1e999¦-Infinity¦NaN¦0.«00»1¦1,2¦¦+-1¦0x1¦-0"),
            (
                'Q',
                """
7¦«a»¦¦"¦a,b;c¦😀¦#¦2025-01-01
"""
            ),
            ('Z', "¶¦«¶»¦ ¶")
        );

    public static Grammar Conll { get; } =
        new(
            maxDepth: 8,
            maxLength: 3_000_000,
            ('S', "⟦§A⟧«§A»¦⟦§B⟧«§B»¦⟦§C⟧«§C»¦⟦§U⟧«§U»¦§A§B§C§U¦-DOCSTART- -X- O¶¶«§A»"),
            ('A', "«§W §T¶»⟦§W §T¶⟧§Z"),
            ('B', "§W\t§T¶⟦§W\t§T¶⟧§Z¦§T\t§W¶⟦§T\t§W¶⟧§Z"),
            ('C', "§W« NN» B-NP §T¶⟦§W NN I-NP §T¶⟧§Z¦1 §W §T« §T»¶⟦§N §W §T §T¶⟧§Z"),
            ('U', "# text = §W¶1§R⟦§N§R⟧§Z"),
            ('R', "\t§W\t_\tNOUN\t_\t_\t0\troot\t_\t§M¶"),
            ('M', "_¦NE=§T¦«a=b|»name=§T¦§T"),
            ('N', "2¦3¦1-2¦1.1¦«99»"),
            (
                'W',
                """
word¦Oslo¦the¦«a»¦New York¦#¦#tag¦"¦,¦😀¦O¦1¦
"""
            ),
            ('T', "O¦O¦O¦B-§Y¦B-§Y¦I-§Y¦E-§Y¦S-§Y¦L-§Y¦U-§Y¦M-§Y¦§Y-B¦B¦I¦o¦§Y"),
            ('Y', "PER¦LOC¦NP¦«X»¦-¦§W"),
            ('Z', "¶¦«¶»¦ ¶¦¦¶# c¶")
        );

    public override string Name => name;

    public override byte[] Generate(FuzzRandom random) =>
        Encoding.UTF8.GetBytes(rules.Expand('S', random));

    public override void Run(byte[] input, string path, FuzzRandom random)
    {
        using var table = reader.Open(new TableRequest { File = new($"rows.{name}", path) });
        TableColumn[] columns =
        [
            .. table.Schema.Select(column => new TableColumn(column.Name, null)),
        ];
        foreach (var batch in table.Read(columns, CancellationToken.None))
            Assert.True(batch.Rows > 0);
    }
}
