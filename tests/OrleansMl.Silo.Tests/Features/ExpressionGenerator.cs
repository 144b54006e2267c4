using System.Text.RegularExpressions;

namespace OrleansMl.Silo.Tests.Features;

/// <summary>Generates well-typed SQL from templates in which <c>{type}</c> stands for a smaller expression of that type.</summary>
internal sealed partial class ExpressionGenerator(Random random)
{
    private static readonly Dictionary<string, string[]> Leaves = new()
    {
        ["int"] = ["n", "m", "N", "\"n\"", "0", "1", "2", "7", "-3", "100", "CAST(NULL AS BIGINT)"],
        ["decimal"] = ["0.1", "0.25", "2.5", "-1.5", "3.0", "0.3"],
        ["double"] = ["x", "\"net weight\"", "1e2", "2.5e0", "0e0"],
        ["bool"] =
        [
            "flag",
            "true",
            "false",
            "(flag = 'yes')",
            "(flag = 1)",
            "(zip = 10115)",
            "(zip IN (1067, 7))",
        ],
        ["text"] = ["city", "zip", "'Oslo'", "''", "'it''s'", "'é'", "'a%'"],
        ["time"] =
        [
            "ordered",
            "delivered",
            "TIMESTAMP '2024-02-29 23:59:59.5'",
            "'2025-01-01T00:00:00'::TIMESTAMP",
        ],
        ["date"] = ["day", "born", "DATE '2024-01-31'", "make_date(2024, 12, 30)"],
        ["span"] =
        [
            "INTERVAL 3 DAY",
            "INTERVAL '20 hours'",
            "INTERVAL '1 day 02:30:00'",
            "INTERVAL '-90 minutes'",
            "INTERVAL '1.5 days'",
            "INTERVAL (m) HOUR",
            "INTERVAL '2' WEEKS",
            "to_seconds(n)",
            "to_days(m::INTEGER)",
        ],
        ["months"] =
        [
            "INTERVAL 1 MONTH",
            "INTERVAL '1 year 2 months'",
            "INTERVAL (m) MONTH",
            "(m * INTERVAL 1 YEAR)",
            "INTERVAL 1 QUARTER",
        ],
        ["small"] = ["m", "0", "1", "2", "3", "-1", "-2", "9"],
        ["digits"] = ["0", "1", "2", "-1"],
        ["compare"] =
        [
            "=",
            "<>",
            "<",
            "<=",
            ">",
            ">=",
            "==",
            "!=",
            "IS DISTINCT FROM",
            "IS NOT DISTINCT FROM",
        ],
        ["not"] = ["", "NOT"],
        ["unit"] =
        [
            "'year'",
            "'quarter'",
            "'month'",
            "'week'",
            "'day'",
            "'hour'",
            "'minute'",
            "'second'",
            "'millisecond'",
            "'days'",
        ],
        ["part"] =
        [
            "year",
            "quarter",
            "month",
            "week",
            "day",
            "hour",
            "minute",
            "second",
            "millisecond",
            "microsecond",
            "dayofweek",
            "isodow",
            "dayofyear",
            "isoyear",
            "yearweek",
            "decade",
            "century",
            "weekday",
        ],
        ["clock"] = ["day", "hour", "minute", "second"],
        ["moment"] =
        [
            "'2025-03-01'",
            "'2025-03-01T12:00:00'",
            "'2024-02-29 09:30'",
            "'1999/12/31'",
            "'2025-01-01 00:00:00Z'",
        ],
        ["pattern"] =
        [
            "'O%'",
            "'o%'",
            "'%O'",
            "'_slo'",
            "'%é%'",
            "'%'",
            "'_'",
            "'%1_6%'",
            "'%s%o'",
            "'a!%' ESCAPE '!'",
        ],
        ["format"] =
        [
            "'%Y-%m'",
            "'%d.%m.%Y %H:%M:%S'",
            "'%j %U %W %V %G %u %w'",
            "'%a %A %b %B %I%p'",
            "'%-d/%-m/%y 100%%'",
        ],
    };

    // Two faults of DuckDB 1.5 are avoided: rounding a NULL decimal to tens can return 0, and greatest() ranks 36 hours below 1 day.
    private static readonly Dictionary<string, string[]> Branches = new()
    {
        ["int"] =
        [
            "({int} + {int})",
            "({int} - {int} * {small})",
            "({int} // {int})",
            "({int} % {int})",
            "(- {int})",
            "abs({int})",
            "({int} & {int} | {small})",
            "round({int}, -1)",
            "sign({number})",
            "CAST({number} AS BIGINT)",
            "{bool}::INTEGER",
            "TRY_CAST({text} AS BIGINT)",
            "TRY_CAST({int} AS TINYINT)::BIGINT",
            "length({text})",
            "instr({text}, {text})",
            "{part}({time})",
            "{part}({date})",
            "extract({part} FROM {time})",
            "date_part('{part}', {time})",
            "extract({clock} FROM {time} - {time})",
            "date_diff({unit}, {time}, {time})",
            "datediff({unit}, {date}, {date})",
            "({date} - {date})::BIGINT",
            "((day - born) // 7)",
            "((day - born + 1) % 7)::BIGINT",
            "(epoch_ms({time}) % 100000)",
        ],
        ["decimal"] =
        [
            "({decimal} + {decimal})",
            "({small} * {decimal})",
            "({decimal} - {small})",
            "({decimal} % {decimal})",
            "round(coalesce({decimal}, 5), {digits})",
            "floor({decimal})",
            "abs({decimal})",
            "CAST(x AS DECIMAL(12, 2))",
            "coalesce({small}, {decimal})",
        ],
        ["double"] =
        [
            "({double} + {number})",
            "({number} - {double})",
            "({double} * {number})",
            "({number} / {number})",
            "({double} % {number})",
            "({double} // {number})",
            "(- {small} ^ 2)",
            "(n + m * x / 2 - 1)",
            "round({double}, {digits})",
            "floor({double})",
            "ceil({double})",
            "trunc({double})",
            "abs({double})",
            "sqrt(abs({double}))",
            "ln(1 + abs({double}))",
            "{number}::DOUBLE",
            "TRY_CAST({text} AS DOUBLE)",
            "epoch({time})",
            "epoch({span})",
            "((day - born) * 2 / 4)::DOUBLE",
        ],
        ["bool"] =
        [
            "({number} {compare} {number})",
            "({text} {compare} {text})",
            "({time} {compare} {time})",
            "({date} {compare} {time})",
            "({time} {compare} {moment})",
            "({span} {compare} {span})",
            "({span} {compare} '36 hours')",
            "({time} - {time} {compare} {months})",
            "({date} - {date} {compare} {small})",
            "({bool} {compare} {bool})",
            "({int} {compare} '2')",
            "({bool} AND {bool} OR {bool})",
            "(NOT {bool} AND {bool})",
            "({number} IS {not} NULL)",
            "({bool} IS {not} TRUE)",
            "({number} {not} BETWEEN {number} AND {number})",
            "({time} {not} BETWEEN {moment} AND {moment})",
            "({int} {not} IN ({int}, {number}, 2))",
            "({text} {not} IN ({text}, 'Oslo'))",
            "({text} {not} LIKE {pattern})",
            "({text} {not} ILIKE {pattern})",
            "(city COLLATE NOCASE = {text})",
            "contains({text}, {text})",
            "starts_with({text}, {text})",
            "{number}::BOOLEAN",
            "TRY_CAST({text} AS BOOLEAN)",
            "isnan({double})",
        ],
        ["text"] =
        [
            "({text} || {text})",
            "({text} || {int} + 1)",
            "concat({text}, {bool}, {int})",
            "concat_ws('-', {text}, {text})",
            "upper({text})",
            "lower({text})",
            "trim({text})",
            "replace({text}, {text}, {text})",
            "substr({text}, {small})",
            "substr({text}, {small}, {small})",
            "left({text}, {small})",
            "right({text}, {small})",
            "split_part({text}, 'l', {small})",
            "CAST({int} AS VARCHAR)",
            "{decimal}::TEXT",
            "(x * 1e15)::TEXT",
            "(x / 100000)::TEXT",
            "{bool}::TEXT",
            "{date}::TEXT",
            "{time}::TIMESTAMP::TEXT",
            "strftime({time}, {format})",
            "strftime({format}, {date})",
            "strftime({time}, '%S.%f')",
            "dayname({time})",
            "monthname({date})",
        ],
        ["time"] =
        [
            "({time} + {span})",
            "({time} - {span})",
            "({span} + {date})",
            "({time} + {months})",
            "({date} - {months})",
            "date_trunc({unit}, {time})",
            "date_add({time}, {span})",
            "{date}::TIMESTAMP",
            "epoch_ms(n * 86400123)",
        ],
        ["date"] =
        [
            "({date} + {small}::INTEGER)",
            "({date} - 30)",
            "CAST({time} AS DATE)",
            "date({time})",
            "last_day({time})",
        ],
        ["span"] = ["({time} - {time})", "(- {span})", "(INTERVAL 45 MINUTE * {small})"],
    };

    private static readonly string[] Choices =
    [
        "CASE WHEN {bool} THEN {same} WHEN {bool} THEN {same} ELSE {same} END",
        "CASE {int} WHEN {small} THEN {same} END",
        "coalesce({same}, {same})",
        "if({bool}, {same}, {same})",
        "nullif({same}, {same})",
        "greatest({same}, {same})",
        "least({same}, {same}, {same})",
    ];

    private static readonly string[] Numbers = ["int", "decimal", "double"];

    /// <summary>The types that have compound expressions.</summary>
    public static IReadOnlyList<string> Types { get; } = [.. Branches.Keys];

    public string Generate(string type, int depth)
    {
        if (type is "number")
            return Generate(Pick(Numbers), depth);
        if (depth == 0 || !Branches.TryGetValue(type, out var branches))
            return Pick(Leaves[type]);

        var template = random.Next(8) == 0 ? Pick(Choices).Replace("same", type) : Pick(branches);
        return Placeholder()
            .Replace(template, match => Generate(match.Value[1..^1], random.Next(depth)));
    }

    [GeneratedRegex(@"\{[a-z]+\}")]
    private static partial Regex Placeholder();

    private string Pick(string[] options) => options[random.Next(options.Length)];
}
