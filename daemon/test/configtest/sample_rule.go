package configtest

// TwoLosses is a rule file that blocks buys for a day after two losses in a row.
const TwoLosses = `ilost  : sbf := in file("lost").
iwon   : sbf := in file("won").
ipause : sbf := in file("within(ostart, 24h)").

olast  : sbf := out file("last").
ostart : sbf := out file("start").
ofire  : sbf := out file("fire").

always (olast[0] = 0)
    && (olast[t] = ilost[t] | olast[t-1] & iwon[t]')
    && (ostart[t] = ilost[t] & olast[t-1])
    && (ofire[t] = ostart[t] | ipause[t]).
`
