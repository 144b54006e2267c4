namespace OrleansMl.Storage.Features.Translation;

/// <summary>Translates numeric functions.</summary>
internal static class NumberFunctions
{
    /// <summary>Returns null if there is no such function.</summary>
    public static TypedSql? TryTranslate(string name, IReadOnlyList<TypedSql> arguments)
    {
        var user = $"{name}()";
        return (name, arguments) switch
        {
            ("pi", []) => TypedSql.Constant(SqlType.Double, Math.PI),
            ("abs", [var value]) => Abs(value),
            ("round", [var value]) => Round(value, TypedSql.Constant(SqlType.Integer, 0L)),
            ("round", [var value, var digits]) => Round(value, Conversions.ToInteger(digits, user)),
            ("floor", [var value]) => ToWhole(Conversions.ToNumber(value, user), Math.Floor),
            ("ceil" or "ceiling", [var value]) => ToWhole(
                Conversions.ToNumber(value, user),
                Math.Ceiling
            ),
            ("trunc", [{ Type: SqlType.Integer } value]) => value,
            ("trunc", [var value]) => ToWhole(Conversions.ToNumber(value, user), Math.Truncate),
            ("mod", [var left, var right]) => Arithmetic.Binary("%", left, right),
            ("pow" or "power", [var left, var right]) => Arithmetic.Binary("^", left, right),
            ("sign", [_]) => OfOne(SqlType.Integer, x => double.IsNaN(x) ? 0 : Math.Sign(x)),
            ("isnan", [_]) => OfOne(SqlType.Boolean, x => double.IsNaN(x)),
            ("isinf", [_]) => OfOne(SqlType.Boolean, x => double.IsInfinity(x)),
            ("isfinite", [_]) => OfOne(SqlType.Boolean, x => double.IsFinite(x)),
            ("atan2", [_, _]) => OfTwo((y, x) => Math.Atan2(y, x)),
            ("log", [_, _]) => OfTwo(
                (b, x) => b <= 0 || b == 1 || x <= 0 ? null : Math.Log10(x) / Math.Log10(b)
            ),
            (_, [_]) when RealFunction(name) is { } function => OfOne(SqlType.Double, function),
            _ => null,
        };

        TypedSql OfOne(SqlType type, Func<double, object?> function) =>
            Conversions.ToDouble(arguments[0], user).Map(type, function);

        TypedSql OfTwo(Func<double, double, object?> function) =>
            TypedSql.Call(
                SqlType.Double,
                Conversions.ToDouble(arguments[0], user),
                Conversions.ToDouble(arguments[1], user),
                function
            );
    }

    // Outside a function's domain DuckDB fails the query. Stored expressions rely on SQLite's NULL.
    private static Func<double, object?>? RealFunction(string name) =>
        name switch
        {
            "sqrt" => x => x < 0 ? null : Math.Sqrt(x),
            "cbrt" => x => Math.Cbrt(x),
            "exp" => x => Math.Exp(x),
            "ln" => x => x <= 0 ? null : Math.Log(x),
            "log" or "log10" => x => x <= 0 ? null : Math.Log10(x),
            "log2" => x => x <= 0 ? null : Math.Log2(x),
            "sin" => x => Math.Sin(x),
            "cos" => x => Math.Cos(x),
            "tan" => x => Math.Tan(x),
            "asin" => x => Math.Abs(x) > 1 ? null : Math.Asin(x),
            "acos" => x => Math.Abs(x) > 1 ? null : Math.Acos(x),
            "atan" => x => Math.Atan(x),
            "sinh" => x => Math.Sinh(x),
            "cosh" => x => Math.Cosh(x),
            "tanh" => x => Math.Tanh(x),
            "degrees" => x => x * (180 / Math.PI),
            "radians" => x => x * (Math.PI / 180),
            _ => null,
        };

    private static TypedSql Abs(TypedSql argument)
    {
        var value =
            argument.Type is SqlType.Interval ? argument : Conversions.ToNumber(argument, "abs()");
        var result =
            value.Type is SqlType.Integer
                ? value.Map<long>(value.Type, each => Math.Abs(each))
                : value.Map<double>(value.Type, each => Math.Abs(each));
        return result with { Scale = value.Scale };
    }

    private static TypedSql ToWhole(TypedSql value, Func<double, double> round) =>
        value.Type is SqlType.Decimal
            ? value.Map<double>(SqlType.Decimal, each => round(each) + 0.0)
            : Casts.To(value, SqlType.Double).Map<double>(SqlType.Double, each => round(each));

    private static TypedSql Round(TypedSql argument, TypedSql digits)
    {
        var value = Conversions.ToNumber(argument, "round()");
        if (value.Type is SqlType.Integer)
            return TypedSql.Call<long>(SqlType.Integer, value, digits, (a, b) =>
                RoundInteger(a, b)
            );

        if (value.Type is SqlType.Decimal && digits.Value is long constant)
        {
            var kept = (int)Math.Clamp(constant, -Decimals.MaxScale, value.Scale);
            return value.Map<double>(SqlType.Decimal, each =>
                Decimals.Round(each, value.Scale, kept)
            ) with
            {
                Scale = Math.Max(kept, 0),
            };
        }

        return TypedSql.Call(SqlType.Double, [value, digits], values =>
            Decimals.RoundDouble((double)values[0]!, (long)values[1]!)
        );
    }

    private static long RoundInteger(long value, long digits)
    {
        if (digits >= 0)
            return value;
        if (digits < -18)
            return 0;

        var unit = (decimal)Math.Pow(10, -digits);
        return (long)(Math.Round(value / unit, MidpointRounding.AwayFromZero) * unit);
    }
}
