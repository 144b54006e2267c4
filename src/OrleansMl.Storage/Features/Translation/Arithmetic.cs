using OrleansMl.Storage.Features.Syntax;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Translates arithmetic and bitwise operators on numbers.</summary>
internal static class Arithmetic
{
    public static TypedSql Unary(string name, TypedSql operand)
    {
        if (name is "~")
            return Conversions
                .ToInteger(operand, "'~'")
                .Map<long>(SqlType.Integer, value => ~value);

        var value = operand.Type is SqlType.Interval or SqlType.Months
            ? operand
            : Conversions.ToNumber(operand, $"'{name}'");
        if (name is "+")
            return value;

        var negated = value.Type switch
        {
            SqlType.Integer or SqlType.Months => value.Map<long>(value.Type, each =>
                checked(-each)
            ),
            SqlType.Double => value.Map<double>(value.Type, each => -each),
            // Only DOUBLE has a negative zero.
            _ => value.Map<double>(value.Type, each => 0 - each),
        };
        return negated with { Scale = value.Scale, Traits = value.Traits };
    }

    public static TypedSql Binary(string name, TypedSql left, TypedSql right)
    {
        if (DateArithmetic.TryTranslate(name, left, right) is { } temporal)
            return temporal;

        (left, right) = (Operand(left, right, name), Operand(right, left, name));
        var widest = (SqlType)Math.Max((int)left.Type, (int)right.Type);
        if (widest is SqlType.Integer && name is not ("/" or "^" or "**"))
            return TypedSql.Call(SqlType.Integer, left, right, OnIntegers(name));

        var first = Casts.To(left, SqlType.Double);
        var second = Casts.To(right, SqlType.Double);
        var operation = OnDoubles(name);
        if (widest is not SqlType.Decimal || name is not ("+" or "-" or "*" or "%"))
            return TypedSql.Call(SqlType.Double, first, second, operation);

        var scale = name is "*" ? left.Scale + right.Scale : Math.Max(left.Scale, right.Scale);
        Func<double, double, object?> exact = name is "%"
            ? (a, b) => b == 0 ? null : Decimals.Remainder(a, b, scale)
            : (a, b) => Decimals.Snap((double)operation(a, b)!, scale);
        return TypedSql.Call(SqlType.Decimal, first, second, exact) with { Scale = scale };
    }

    public static TypedSql Bitwise(string name, TypedSql left, TypedSql right) =>
        TypedSql.Call(
            SqlType.Integer,
            Conversions.ToInteger(left, $"'{name}'"),
            Conversions.ToInteger(right, $"'{name}'"),
            OnIntegers(name)
        );

    private static TypedSql Operand(TypedSql value, TypedSql other, string name) =>
        value.Has(SqlTraits.StringLiteral) && other.Type is SqlType.Double
            ? Casts.To(value, SqlType.Double)
            : Conversions.ToNumber(value, $"'{name}'");

    private static Func<long, long, object?> OnIntegers(string name) =>
        name switch
        {
            "+" => (a, b) => checked(a + b),
            "-" => (a, b) => checked(a - b),
            "*" => (a, b) => checked(a * b),
            "//" => (a, b) => b == 0 ? null : a / b,
            "%" => (a, b) => b == 0 ? null : a % b,
            "&" => (a, b) => a & b,
            "|" => (a, b) => a | b,
            ">>" => (a, b) => b is >= 0 and < 64 ? a >> (int)b : 0L,
            _ => (a, b) =>
                b is >= 0 and < 63 ? checked(a * (1L << (int)b)) : throw new OverflowException(),
        };

    private static Func<double, double, object?> OnDoubles(string name) =>
        name switch
        {
            "+" => (a, b) => a + b,
            "-" => (a, b) => a - b,
            "*" => (a, b) => a * b,
            "/" => (a, b) => a / b,
            "//" => (a, b) => b == 0 ? null : a / b,
            "%" => (a, b) => a % b,
            _ => (a, b) => Math.Pow(a, b),
        };
}
