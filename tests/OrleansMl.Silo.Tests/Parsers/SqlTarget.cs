using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Silo.Tests.Serving.Fuzzing;
using OrleansMl.Storage.Features;

namespace OrleansMl.Silo.Tests.Parsers;

internal sealed class SqlTarget : ParserTarget
{
    private static readonly Grammar Rules = new(
        maxDepth: 5,
        maxLength: 11_000,
        ('S', "§E"),
        (
            'E',
            """
i¦§N¦§N¦§T¦§T¦§D¦§B¦§V¦NULL¦§E §O §E¦§F(§E⟦, §A⟧)¦§F(§A)¦§F()¦CAST(§E AS §Y)¦TRY_CAST(§A AS §Y)¦§A«::§Y»¦
«(»§E«)»¦«§F(»§A«)»¦§A« §O §A»¦CASE «WHEN §B THEN §A »ELSE §A END¦CASE §A WHEN §A THEN §E END¦«INTERVAL »§A
"""
        ),
        ('A', "i¦x¦t¦d¦b¦NULL¦§K¦§Q¦§T¦§V"),
        (
            'K',
            "1¦0¦-1¦2.5¦400¦1e308¦1e999¦0x«FF»¦9223372036854775807¦(-9223372036854775807 - 1)¦2147483648¦0.«00»1¦«99»¦(0 / 0)"
        ),
        (
            'N',
            "i¦x¦§K¦§K¦(§N §M §N)¦«- »§N¦round(§N, §K)¦trunc(§N)¦abs(§N)¦length(§T)¦instr(§T, §T)¦extract(§U FROM §D)¦date_diff('§U', §D, §D)¦epoch(§V)"
        ),
        (
            'Q',
            "'a'¦''¦'%«a_»b'¦'«*a»[b'¦'😀é'¦'2025-02-28'¦'9999-12-31 23:59:59.«99»-14:00'¦'%Y %-d %'¦'$.a[0]'¦'«[»1«]»'¦'§K §U'¦'§K'"
        ),
        (
            'T',
            """
t¦t¦§Q¦§Q¦(§T || §T)¦substr(§T, §N, §N)¦left(§T, §K)¦right(§T, §K)¦split_part(§T, §T, §K)¦trim(§T, §T)¦upper(§T)¦strftime(§D, §Q)¦
«replace(»§T«, 'a', 'aaaa')»¦replace(§T, §T, §T)¦«hex(»§T«)»¦printf('%.*c', 1«0», 'a')¦concat(«§T, »t)¦§H
"""
        ),
        ('H', "t¦t¦t¦t¦t¦t¦t¦printf('%.*c', 1«00», 'a')¦hex(zeroblob(4«00»))"),
        (
            'D',
            "d¦DATE '0001-01-01'¦TIMESTAMPTZ §Q¦(§D + §V)¦(§D - §N)¦date_trunc('§U', §D)¦make_date(§K, §K, §K)¦last_day(§D)¦to_timestamp(§N)¦epoch_ms(§K)¦date(§D, §Q)"
        ),
        ('V', "INTERVAL 1 DAY¦INTERVAL (§N) §U¦INTERVAL §Q¦(§D - §D)¦(§V §M §N)¦(- §V)¦to_§Us(§K)"),
        ('U', "day¦year¦quarter¦month¦week¦hour¦second¦microsecond¦century¦isoyear"),
        (
            'B',
            """
b¦§N < §N¦§D >= §A¦§T LIKE §T¦§T ILIKE §T ESCAPE §Q¦§T GLOB §T¦contains(§T, §T)¦§A IN («§A, »§A)¦§A IN ()¦
«NOT »§B¦«(»§A« BETWEEN 0 AND i)»¦§E IS NOT NULL¦§T COLLATE NOCASE = §A
"""
        ),
        ('M', "+¦-¦*¦/¦//¦%¦^¦<<¦>>¦&"),
        ('O', "+¦§M¦||¦=¦<¦AND¦OR¦IS¦IS DISTINCT FROM¦->¦->>"),
        ('Y', "TEXT¦BIGINT¦DOUBLE¦BOOLEAN¦DATE¦TIMESTAMP¦INTERVAL¦DECIMAL(9, 2)¦DECIMAL(§A, §A)"),
        (
            'F',
            """
coalesce¦if¦nullif¦greatest¦least¦max¦sign¦ceil¦round¦mod¦log¦sqrt¦isnan¦like¦glob¦unhex¦quote¦char¦printf¦json¦json_array¦
json_extract¦concat_ws¦year¦yearweek¦dayname¦date_part¦date_add¦date_trunc¦strftime¦julianday¦datetime¦epoch_us
"""
        )
    );

    private static readonly DatasetColumn[] Columns =
    [
        new() { Name = "i", Kind = ColumnKind.Integer },
        new() { Name = "x", Kind = ColumnKind.Number },
        new() { Name = "t", Kind = ColumnKind.Text },
        new() { Name = "d", Kind = ColumnKind.Date },
        new() { Name = "b", Kind = ColumnKind.Boolean },
    ];

    private static readonly ColumnBatch[] Rows =
    [
        new() { Integers = [7, long.MinValue] },
        new() { Numbers = [2.5, double.MaxValue] },
        new() { Texts = ["banana", null] },
        new() { Integers = [0, DatasetDates.Of(new DateTime(9999, 12, 31))] },
        new() { Booleans = [true, false] },
    ];

    public override string Name => "sql";

    public override byte[] Generate(FuzzRandom random) =>
        Encoding.UTF8.GetBytes(Rules.Expand('S', random));

    public override void Run(byte[] input, string path, FuzzRandom random)
    {
        var sql = Encoding.UTF8.GetString(input);
        var expressions = new SqliteRowExpressions();
        var kind = random.Chance(0.3)
            ? random.Pick(Columns).Kind
            : expressions.InferKind(Columns, "e", sql);
        using var program = expressions.Prepare(Columns, [new("e", sql, kind)]);
        program.Run(Rows, 1 + random.Next(2));
    }
}
